// Package log has the one function of the course's package that the adapter calls.
package log

func SetLevelByString(string) {}
