package main

import (
	"flag"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// names has, for each field of Figure 2, the names that students usually give it, in lower case.
var names = map[string]string{
	"currentTerm":  `^(cur(r|rent)?)?term$`,
	"votedFor":     `^vot(e|ed|ing)?(for|to)(id|idx|index)?$|^vote$|^voted?for\.(candidate)?id$`,
	"votedTerm":    `vote.*term$`,
	"log":          ``, // any slice of entries
	"role":         `^(cur(r|rent)?|raft|server|node)?(state|role|status|identity)$`,
	"commitIndex":  `^(highest|last)?commit(ted)?(index|idx)?$`,
	"matchIndex":   `^match(ed)?(index|idx)(es|s)?$`,
	"base":         ``, // the number that locates the log after a snapshot; probe tries each
	"command":      ``, // any interface
	"preVote":      `prevote`,
	"term":         `^(leader|candidate|follower|cur(r|rent)?)?term$`,
	"lastLogIndex": `last.*(index|idx)$`,
	"lastLogTerm":  `last.*term$`,
	"prevLogIndex": `pre.*(index|idx)$`,
	"prevLogTerm":  `pre.*term$`,
	"leaderCommit": `commit`,
	"granted":      `grant|^voted?$|success|agree|accept|^ok$`,
	"success":      `succe(ss|ed)|accept|^ok$`,
	"snapIndex":    `(last|snap).*(index|idx)$|^index$`,
	"snapTerm":     `(last|snap).*term$`,
	"entryTerm":    `term$`,
	"entryIndex":   `(index|idx)$`,
}

// givenName begins the pattern for a name from the command line.
const givenName = "(?i)^"

func init() {
	flag.Func("field", "`name=yours`: what your code calls this field of Figure 2", func(text string) error {
		name, pattern, _ := strings.Cut(text, "=")
		if _, known := names[name]; !known || pattern == "" {
			return fmt.Errorf("expected one of %v, then = and the name in your code", slices.Sorted(maps.Keys(names)))
		}
		names[name] = givenName + regexp.QuoteMeta(strings.ReplaceAll(pattern, "_", "")) + "$"
		return nil
	})
}

type query struct {
	in   reflect.Type
	name string
}

// paths has the result of locate for each query.
var paths sync.Map

func deref(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func elem(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// search finds the fields that fit, within the student's package: all, or those of the least deeply nested struct that has any.
func search(top reflect.Type, atAnyDepth bool, fits func(path string, f reflect.StructField) bool) (found [][]int) {
	type place struct {
		t    reflect.Type
		name string
		path []int
	}
	for queue := []place{{top, "", nil}}; len(queue) > 0 && (atAnyDepth || found == nil); queue = queue[1:] {
		p := queue[0]
		for i := range p.t.NumField() {
			f := p.t.Field(i)
			path, name := append(slices.Clone(p.path), i), strings.ToLower(strings.ReplaceAll(f.Name, "_", ""))
			if fits(p.name+name, f) {
				found = append(found, path)
			}
			t := elem(f.Type)
			if isOwn := t.PkgPath() == top.PkgPath() || t.Name() == ""; t.Kind() == reflect.Struct && t != top && isOwn && len(path) < 4 {
				queue = append(queue, place{t, name + ".", path})
			}
		}
	}
	return found
}

func isNumber(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 || t.PkgPath() == "sync/atomic" && strings.Contains(t.Name(), "nt")
}

func isEntries(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && elem(t.Elem()).Kind() == reflect.Struct && elem(t.Elem()).PkgPath() != "sync" && candidates(elem(t.Elem()), "command", false) != nil &&
		candidates(elem(t.Elem()), "entryTerm", false) != nil
}

// candidates returns the paths to the fields of a struct that may be a field of Figure 2.
func candidates(t reflect.Type, name string, atAnyDepth bool) [][]int {
	pattern := regexp.MustCompile(names[name])
	found := search(t, atAnyDepth, func(path string, f reflect.StructField) bool {
		named := pattern.MatchString(path) || pattern.MatchString(path[strings.LastIndex(path, ".")+1:])
		switch name {
		case "log":
			return named && isEntries(f.Type)
		case "command":
			return named && f.Type.Kind() == reflect.Interface
		case "matchIndex":
			return named && f.Type.Kind() == reflect.Slice && isNumber(f.Type.Elem())
		case "granted", "success", "preVote":
			return named && (f.Type.Kind() == reflect.Bool || isNumber(f.Type) && strings.HasPrefix(names[name], givenName))
		case "role":
			return named && (isNumber(f.Type) || f.Type.Kind() == reflect.String)
		case "votedFor":
			return named && isNumber(elem(f.Type))
		case "entryTerm", "entryIndex": // some use ApplyMsg as their entry
			return named && isNumber(f.Type) && !strings.Contains(path, "snapshot")
		}
		return named && isNumber(f.Type)
	})
	if found == nil && name == "entryTerm" && !strings.HasPrefix(names[name], givenName) { // an entry has few other numbers
		isIndex := regexp.MustCompile(names["entryIndex"]).MatchString
		return search(t, false, func(path string, f reflect.StructField) bool { return isNumber(f.Type) && !isIndex(path) })
	}
	return found
}

// locate returns the path to a field of Figure 2 in a struct; nil if there is none. It panics if there are several.
func locate(t reflect.Type, name string) (path []int) {
	if cached, ok := paths.Load(query{t, name}); ok {
		return cached.([]int)
	}
	if found := candidates(t, name, false); len(found) > 1 {
		panic(fmt.Sprintf("both %s and %s in %v may be %s: choose with -field %s=NAME",
			t.FieldByIndex(found[0]).Name, t.FieldByIndex(found[1]).Name, t, name, name))
	} else if found != nil {
		path = found[0]
	}
	paths.Store(query{t, name}, path)
	return path
}

// follow returns the field at a path; the zero Value if a pointer on the way is nil.
func follow(v reflect.Value, path []int) reflect.Value {
	for _, i := range path {
		if v = deref(v); !v.IsValid() {
			return v
		}
		v = v.Field(i)
	}
	return v
}

// optional returns a field of a struct; the zero Value if there is none.
func optional(v reflect.Value, name string) reflect.Value {
	if path := locate(deref(v).Type(), name); path != nil {
		return follow(v, path)
	}
	return reflect.Value{}
}

func field(v reflect.Value, name string) reflect.Value {
	f := optional(v, name)
	if !f.IsValid() {
		panic(fmt.Sprintf("cannot find %s in %v: name it with -field %s=NAME", name, deref(v).Type(), name))
	}
	return f
}

func number(v reflect.Value) int {
	if v.Kind() == reflect.Struct {
		v = v.FieldByName("v") // sync/atomic
	}
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}

// numberAt returns the number at a path; 0 if a pointer on the way is nil.
func numberAt(v reflect.Value, path []int) int {
	if at := follow(v, path); at.IsValid() {
		return number(at)
	}
	return 0
}

func get(v reflect.Value, name string) int { return number(field(v, name)) }

// term counts from 0, as the spec does.
func term(v reflect.Value, name string) int { return max(0, get(v, name)-known.FirstTerm) }

var trueValue = flag.Int("true", 1, "the `value` that means success, if that field is a number")

func truth(v reflect.Value) bool {
	if v.Kind() == reflect.Bool {
		return v.Bool()
	}
	return number(v) == *trueValue
}

func text(v reflect.Value) string {
	if v.Kind() == reflect.String {
		return v.String()
	}
	return fmt.Sprint(number(v))
}

type entry struct {
	Term  int    `json:"term"`
	Value string `json:"value"`
}

// value is the empty string for what no client has proposed: a no-op.
func value(command reflect.Value) string {
	if command = deref(command); command.Kind() == reflect.String && strings.HasPrefix(command.String(), prefix) {
		return command.String()[len(prefix):]
	}
	return ""
}

func entries(slice reflect.Value) []entry {
	all := []entry{}
	for i := 0; i < slice.Len(); i++ {
		all = append(all, entry{term(slice.Index(i), "entryTerm"), value(field(slice.Index(i), "command"))})
	}
	return all
}
