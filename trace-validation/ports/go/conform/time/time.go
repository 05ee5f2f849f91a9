// Package time stands in for the standard package. A simulated timer fires exactly on time, so a Raft that sleeps until its
// deadline and then asks whether that has passed would never time out. Here, Now runs a millionth faster than the timers.
package time

import std "time"

type (
	Duration = std.Duration
	Ticker   = std.Ticker
	Time     = std.Time
	Timer    = std.Timer
)

const (
	Nanosecond  = std.Nanosecond
	Microsecond = std.Microsecond
	Millisecond = std.Millisecond
	Second      = std.Second
	Minute      = std.Minute
	Hour        = std.Hour
)

var (
	After     = std.After
	AfterFunc = std.AfterFunc
	NewTicker = std.NewTicker
	NewTimer  = std.NewTimer
	Sleep     = std.Sleep
	Tick      = std.Tick
	Unix      = std.Unix
	UnixMilli = std.UnixMilli
)

func Now() Time {
	now := std.Now()
	return now.Add(Duration(now.UnixNano() / 1e6))
}

func Since(t Time) Duration { return Now().Sub(t) }
func Until(t Time) Duration { return t.Sub(Now()) }
