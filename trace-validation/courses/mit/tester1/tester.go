// Package tester stands in for the lab's package, which has the Persister since 2025.
package tester

// The annotations do nothing: `raft conform --html` draws a run instead.

func Annotate(...any)                {}
func AnnotatePoint(...any)           {}
func AnnotatePointColor(...any)      {}
func AnnotateInfo(...any)            {}
func AnnotateInfoInterval(...any)    {}
func AnnotateInterval(...any)        {}
func AnnotateIntervalColor(...any)   {}
func AnnotateContinuous(...any)      {}
func AnnotateContinuousColor(...any) {}
func AnnotateContinuousEnd(...any)   {}
func GetAnnotateTimestamp() int64    { return 0 }
func GetAnnotatorTimestamp() int64   { return 0 }
