//go:build ignore

// Command build makes the program for `raft conform` from a solution of the Raft lab, of any year. It works on a temporary copy,
// in which it replaces the lab's network, tester and clock. The solution itself is only read.
package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/version"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// standIns has the packages that replace standard ones, so that the clock can be simulated.
var standIns = map[string]string{"sync": "6.5840/checked/conform/sync", "time": "6.5840/checked/conform/time"}

// startsInProbe counts the calls of Make in the probe: a lone server, a cluster of three, and a restart.
const startsInProbe = 5

var (
	positions = token.NewFileSet()
	target    string                // the folder of the copy
	raftDir   string                // the solution's package
	moduleDir string                // the folder of its go.mod; empty if it has none
	goMod     string                // the text of that file
	copied    = map[string]string{} // by folder, the import path of each package in the copy
	hasOthers bool                  // whether the solution imports other modules
	loops     int                   // the loops that were found so far
)

func main() {
	if len(os.Args) != 3 {
		fail("usage: go run build.go FOLDER-OF-YOUR-RAFT.GO EXECUTABLE")
	}
	raftDir = findRaft(must(filepath.Abs(os.Args[1])))
	for dir := raftDir; goMod == "" && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if text, err := os.ReadFile(filepath.Join(dir, "go.mod")); err == nil {
			moduleDir, goMod = dir, string(text)
		}
	}
	target = must(os.MkdirTemp("", "checked"))
	_, self, _, _ := runtime.Caller(0)
	here := filepath.Dir(self)
	for _, folder := range []string{"checked", "labrpc", "tester1"} {
		check(os.CopyFS(filepath.Join(target, folder), os.DirFS(filepath.Join(here, folder))))
	}
	check(os.CopyFS(filepath.Join(target, "checked/conform"), os.DirFS(filepath.Join(here, "../../ports/go/conform"))))

	copied[raftDir] = "6.5840/raft"
	if global := changedGlobal(copyPackage(raftDir, "raft")); global != "" {
		for k := 2; k <= startsInProbe; k++ {
			copyPackage(raftDir, fmt.Sprint("raft", k))
			write(fmt.Sprintf("checked/globals%d.go", k), fmt.Sprintf(`package main; import other "6.5840/raft%d"
				func init() { hasGlobals(other.Make) }`, k))
		}
		fmt.Fprintf(os.Stderr, "Your Raft changes the global variable %s, so each server gets a process. That is slower.\n", global)
	}
	compile(must(filepath.Abs(os.Args[2])))
	check(os.RemoveAll(target))
}

// findRaft returns the folder with the function Make: the given one, or the only one below it.
func findRaft(top string) string {
	declaresMake := regexp.MustCompile(`(?m)^func Make\(\s*\w+ +\[\]\*\w+\.ClientEnd`)
	var found []string
	check(filepath.WalkDir(top, func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, ".go") {
			if text, _ := os.ReadFile(name); declaresMake.Match(text) {
				found = append(found, filepath.Dir(name))
			}
		}
		return err
	}))
	if slices.Contains(found, top) {
		return top
	} else if len(found) != 1 {
		fail(fmt.Sprintf("%s: expected one package with the lab's function Make, but found %d %v: name its folder", top, len(found), found))
	}
	return found[0]
}

func compile(executable string) {
	module := "module 6.5840\ngo 1.25\n"
	if hasOthers {
		module += regexp.MustCompile(`(?m)^(module|go|toolchain) .*$`).ReplaceAllString(goMod, "")
	}
	write("go.mod", module)
	command := exec.Command(filepath.Join(build.Default.GOROOT, "bin", "go"), "build", "-mod=mod", "-ldflags=-w", "-o", executable, "./checked")
	command.Dir, command.Env = target, append(os.Environ(), "GO111MODULE=on", "GOWORK=off")
	output, err := command.CombinedOutput()
	if err == nil {
		return
	}
	first := regexp.MustCompile(`(?m)^.*\.go:\d+.*$`).Find(output)
	if regexp.MustCompile(`labrpc\.|tester\.|\.Call\b`).Match(first) {
		fail(string(first) + ": remove this use. Of the lab's network and tester, there are only ClientEnd.Call, Persister and Annotate")
	}
	fail(fmt.Sprintf("%sYour Raft does not compile: %v", output, err))
}

// source is a file, with the changes for its copy. These keep all line numbers.
type source struct {
	*ast.File
	name, text string
	changes    []change
	dropped    map[ast.Decl]bool
}

type change struct {
	from, to int
	text     string
}

func parse(name string) *source {
	text := string(must(os.ReadFile(name)))
	return &source{File: must(parser.ParseFile(positions, name, text, 0)), name: name, text: text, dropped: map[ast.Decl]bool{}}
}

func (s *source) replace(from, to token.Pos, text string) {
	s.changes = append(s.changes, change{positions.Position(from).Offset, positions.Position(to).Offset, text})
}

func (s *source) insert(at token.Pos, text string) { s.replace(at, at, text) }

// blank removes a part, except for its line breaks.
func (s *source) blank(part ast.Node) {
	s.replace(part.Pos(), part.End(), strings.Repeat("\n", positions.Position(part.End()).Line-positions.Position(part.Pos()).Line))
}

// inspect visits all that is not dropped.
func (s *source) inspect(visit func(ast.Node)) {
	for _, decl := range s.Decls {
		ast.Inspect(decl, func(node ast.Node) bool {
			if !s.dropped[decl] && node != nil {
				visit(node)
			}
			return true
		})
	}
}

// save keeps the solution's version of the language, since loop variables differ before 1.22.
func (s *source) save(folder string) {
	text := strings.TrimPrefix(s.text, "\uFEFF")
	shift := len(s.text) - len(text)
	slices.SortStableFunc(s.changes, func(a, b change) int { return b.from - a.from })
	for _, c := range s.changes {
		text = text[:c.from-shift] + c.text + text[c.to-shift:]
	}
	header := ""
	if version.Compare("go"+directive("go"), "go1.22") < 0 {
		header = "//go:build go1.21\n\n"
	}
	text = strings.ReplaceAll(text, "//go:build", "// go:build")
	write(filepath.Join(folder, filepath.Base(s.name)), header+"//line "+s.name+":1\n"+text)
}

// directive returns the value of a line of go.mod.
func directive(name string) string {
	if match := regexp.MustCompile(`(?m)^` + name + `\s+"?([^\s"]+)`).FindStringSubmatch(goMod); match != nil {
		return match[1]
	}
	return ""
}

func copyPackage(dir, folder string) (files []*source) {
	for _, entry := range must(os.ReadDir(dir)) {
		if isBuilt, _ := build.Default.MatchFile(dir, entry.Name()); isBuilt && path.Ext(entry.Name()) == ".go" && !strings.HasSuffix(entry.Name(), "_test.go") {
			files = append(files, parse(filepath.Join(dir, entry.Name())))
		}
	}
	dropTester(files)
	for _, s := range files {
		s.redirectImports()
		s.watchSaves()
		s.paceLoops()
		s.save(folder)
	}
	return files
}

// dropTester drops all that the lab's tester declares in the solution's package, unless the solution uses it.
func dropTester(files []*source) {
	isTester := regexp.MustCompile(`labrpc\.MakeNetwork\(|\btester\.(Config|TesterClnt|Tgid)\b|\brfsrv\b|"testing"`)
	used := map[string]bool{}
	for _, s := range files {
		for _, decl := range s.Decls {
			s.dropped[decl] = isTester.MatchString(s.text) && len(declared(decl)) > 0
		}
	}
	for again := true; again; {
		again = false
		for _, s := range files {
			s.inspect(func(node ast.Node) {
				if name, ok := node.(*ast.Ident); ok && s.isGlobal(name) {
					used[name.Name] = true
				}
			})
		}
		for _, s := range files {
			for decl, isDropped := range s.dropped {
				if isDropped && slices.ContainsFunc(declared(decl), func(name string) bool { return used[name] || name == "Make" }) {
					s.dropped[decl], again = false, true
				}
			}
		}
	}
	for _, s := range files {
		for decl, isDropped := range s.dropped {
			if isDropped {
				s.blank(decl)
			}
		}
	}
}

// isGlobal tells whether a name refers to something outside of all functions.
func (s *source) isGlobal(name *ast.Ident) bool {
	return name.Obj != nil && s.Scope.Lookup(name.Name) == name.Obj || name.Obj == nil && slices.Contains(s.Unresolved, name)
}

// declared returns the names that a declaration defines; for a method, that of its type.
func declared(decl ast.Decl) (names []string) {
	if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
		return []string{root(f.Recv.List[0].Type).Name}
	} else if ok {
		return []string{f.Name.Name}
	}
	for _, spec := range decl.(*ast.GenDecl).Specs {
		if t, ok := spec.(*ast.TypeSpec); ok {
			names = append(names, t.Name.Name)
		} else if values, ok := spec.(*ast.ValueSpec); ok {
			for _, name := range values.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

// root returns the first name in an expression, such as a in *a.b[c].
func root(e ast.Expr) *ast.Ident {
	for node := range ast.Preorder(e) {
		if name, ok := node.(*ast.Ident); ok {
			return name
		}
	}
	return &ast.Ident{}
}

func (s *source) redirectImports() {
	used := map[string]bool{}
	s.inspect(func(node ast.Node) {
		if selector, ok := node.(*ast.SelectorExpr); ok && s.isGlobal(root(selector.X)) {
			used[root(selector.X).Name] = true
		}
	})
	hasDropped := slices.Contains(slices.Collect(maps.Values(s.dropped)), true)
	for _, spec := range s.Imports {
		old := must(strconv.Unquote(spec.Path.Value))
		name := strings.TrimSuffix(path.Base(old), "1") // the package in tester1 is tester
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if hasDropped && !used[name] {
			s.replace(spec.Pos(), spec.End(), `_ "os"`)
		} else {
			s.replace(spec.Path.Pos(), spec.Path.End(), strconv.Quote(redirect(old, filepath.Dir(s.name))))
		}
	}
}

// redirect returns the path that the copy imports in place of one, and copies the package if it belongs to the solution.
func redirect(old, from string) string {
	if isDir(filepath.Join(build.Default.GOROOT, "src", old)) && !build.IsLocalImport(old) {
		return cmp.Or(standIns[old], old)
	} else if path.Base(old) == "labrpc" || strings.HasPrefix(old, "6.5840/checked/") {
		return cmp.Or(map[string]string{"labrpc": "6.5840/labrpc"}[path.Base(old)], old)
	}
	dir := locate(old, from)
	if path.Base(old) == "tester1" {
		copyPersister(dir)
		return "6.5840/tester1"
	} else if dir == "" {
		hasOthers = true
		return old
	} else if copied[dir] == "" {
		folder := fmt.Sprint("own", len(copied), "/", filepath.Base(dir))
		copied[dir] = "6.5840/" + folder
		copyPackage(dir, folder)
	}
	return copied[dir]
}

// locate returns the folder of an imported package; empty if it is in another module.
func locate(imported, from string) string {
	if rest, isOwn := strings.CutPrefix(imported, directive("module")+"/"); isOwn && isDir(filepath.Join(moduleDir, rest)) {
		return filepath.Join(moduleDir, rest)
	} else if build.IsLocalImport(imported) {
		return filepath.Join(from, imported)
	}
	// Without a module, or with one of another name, the lab's packages are beside the Raft.
	parts := strings.Split(imported, "/")
	isRequired := len(parts) > 2 && strings.Contains(goMod, path.Join(parts[:3]...)+" v")
	for k := range parts {
		if dir := filepath.Join(filepath.Dir(raftDir), filepath.Join(parts[k:]...)); isDir(dir) && !isRequired {
			return dir
		}
	}
	return ""
}

// copyPersister replaces the stand-in by the lab's own Persister, to which the solution may have added methods.
func copyPersister(dir string) {
	name := filepath.Join(dir, "persister.go")
	if text, _ := os.ReadFile(name); dir != "" && copied[dir] == "" && strings.Contains(string(text), "type Persister struct") {
		copied[dir] = "6.5840/tester1"
		s := parse(name)
		s.redirectImports()
		s.watchSaves()
		s.save("tester1")
	}
}

// watchSaves gives the Persister the method Watch of the stand-in, so that a server can crash between any two saves.
func (s *source) watchSaves() {
	s.inspect(func(node ast.Node) {
		if t, ok := node.(*ast.TypeSpec); ok && t.Name.Name == "Persister" {
			if fields, ok := t.Type.(*ast.StructType); ok {
				s.insert(fields.Fields.Opening+1, "checkedSaves; ")
				s.insert(s.FileEnd, `
					type checkedSaves struct { saved func(); depth int }
					func (c *checkedSaves) Watch(saved func()) { c.saved = saved }
					func (c *checkedSaves) begin() *checkedSaves { c.depth++; return c }
					func (c *checkedSaves) end() { if c.depth--; c.depth == 0 && c.saved != nil { c.saved() } }`)
			}
		} else if f, ok := node.(*ast.FuncDecl); ok && f.Recv != nil && declared(f)[0] == "Persister" && strings.Contains(f.Name.Name, "Save") {
			for _, receiver := range f.Recv.List[0].Names {
				s.insert(f.Body.Lbrace+1, "defer "+receiver.Name+".checkedSaves.begin().end();")
			}
		}
	})
}

// paceLoops lets time pass in loops that never wait, which would stop a simulated clock.
func (s *source) paceLoops() {
	before := loops
	s.inspect(func(node ast.Node) {
		if loop, ok := node.(*ast.ForStmt); ok && loop.Post == nil {
			loops++
			s.insert(loop.Body.Lbrace+1, fmt.Sprintf("checkedLoops.Pass(%d);", loops))
		}
	})
	if loops > before {
		s.insert(s.Name.End(), `; import checkedLoops "6.5840/checked/loops"`)
	}
}

// changedGlobal returns a global variable that a function assigns to after the program has started; empty if there is none.
func changedGlobal(files []*source) (found string) {
	isVariable := func(name string) bool {
		return slices.ContainsFunc(files, func(s *source) bool { return s.Scope.Lookup(name) != nil && s.Scope.Lookup(name).Kind == ast.Var })
	}
	for _, s := range files {
		isInit := false
		s.inspect(func(node ast.Node) {
			var changed []ast.Expr
			switch node := node.(type) {
			case *ast.FuncDecl:
				isInit = node.Name.Name == "init"
			case *ast.AssignStmt:
				changed = node.Lhs
			case *ast.IncDecStmt:
				changed = []ast.Expr{node.X}
			}
			for _, e := range changed {
				if name := root(e); !isInit && s.isGlobal(name) && isVariable(name.Name) {
					found = name.Name
				}
			}
		})
	}
	return found
}

func isDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

func write(name, text string) {
	name = filepath.Join(target, name)
	check(os.MkdirAll(filepath.Dir(name), 0o777))
	check(os.WriteFile(name, []byte(text), 0o666))
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fail(err.Error())
	}
}

func fail(why string) {
	fmt.Fprintln(os.Stderr, why)
	os.RemoveAll(target)
	os.Exit(2)
}
