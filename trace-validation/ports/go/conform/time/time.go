// Package time stands in for the standard package. A simulated timer fires exactly on time, so a Raft that sleeps until its
// deadline and then asks whether that has passed would never time out. Here, Now runs a millionth faster than the timers. It is
// set back at each full hour, so that it stays within 4 ms of the clock of files that import the standard package.
package time

import std "time"

type (
	Duration = std.Duration
	Location = std.Location
	Month    = std.Month
	Ticker   = std.Ticker
	Time     = std.Time
	Timer    = std.Timer
	Weekday  = std.Weekday
)

const (
	Nanosecond  = std.Nanosecond
	Microsecond = std.Microsecond
	Millisecond = std.Millisecond
	Second      = std.Second
	Minute      = std.Minute
	Hour        = std.Hour
	Layout      = std.Layout
	ANSIC       = std.ANSIC
	UnixDate    = std.UnixDate
	RubyDate    = std.RubyDate
	RFC822      = std.RFC822
	RFC822Z     = std.RFC822Z
	RFC850      = std.RFC850
	RFC1123     = std.RFC1123
	RFC1123Z    = std.RFC1123Z
	RFC3339     = std.RFC3339
	RFC3339Nano = std.RFC3339Nano
	Kitchen     = std.Kitchen
	Stamp       = std.Stamp
	StampMilli  = std.StampMilli
	StampMicro  = std.StampMicro
	StampNano   = std.StampNano
	DateTime    = std.DateTime
	DateOnly    = std.DateOnly
	TimeOnly    = std.TimeOnly
	January     = std.January
)

var (
	After           = std.After
	AfterFunc       = std.AfterFunc
	Date            = std.Date
	FixedZone       = std.FixedZone
	LoadLocation    = std.LoadLocation
	Local           = std.Local
	NewTicker       = std.NewTicker
	NewTimer        = std.NewTimer
	Parse           = std.Parse
	ParseDuration   = std.ParseDuration
	ParseInLocation = std.ParseInLocation
	Sleep           = std.Sleep
	Tick            = std.Tick
	Unix            = std.Unix
	UnixMicro       = std.UnixMicro
	UnixMilli       = std.UnixMilli
	UTC             = std.UTC
)

func Now() Time {
	now := std.Now()
	return now.Add(Duration(now.UnixNano()) % Hour / 1e6)
}

func Since(t Time) Duration { return Now().Sub(t) }
func Until(t Time) Duration { return t.Sub(Now()) }
