package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// An allowList holds the accepted differences from one release. Its file has one a line:
//
//	NAME KIND reason, or what to use instead
//
// Empty lines and lines that begin with # are ignored.
type allowList []allowance

type allowance struct {
	name, kind string
	at         string // file:line
}

// readAllowList takes a missing file for an empty list.
func readAllowList(path string) (allowList, error) {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return parseAllowList(path, string(text))
}

func parseAllowList(path, text string) (allowList, error) {
	var list allowList
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		at := fmt.Sprintf("%s:%d", path, i+1)
		if len(words) < 3 {
			return nil, fmt.Errorf("%s: want a name, a kind and a reason", at)
		}
		if list.index(words[0], words[1]) >= 0 {
			return nil, fmt.Errorf("%s: %s %s is listed twice", at, words[0], words[1])
		}
		list = append(list, allowance{words[0], words[1], at})
	}
	return list, nil
}

func (l allowList) index(name, kind string) int {
	return slices.IndexFunc(l, func(a allowance) bool { return a.name == name && a.kind == kind })
}

// filter describes the differences that are not listed, and the entries that match none.
func (l allowList) filter(differences []difference) []string {
	var findings []string
	used := make([]bool, len(l))
	for _, d := range differences {
		if i := l.index(d.name, d.kind); i >= 0 {
			used[i] = true
		} else {
			findings = append(findings, strings.TrimSuffix(fmt.Sprintf("%s %s: %s", d.name, d.kind, d.detail), ": "+d.kind))
		}
	}
	for i, a := range l {
		if !used[i] {
			findings = append(findings, fmt.Sprintf("%s %s: no such difference; delete %s", a.name, a.kind, a.at))
		}
	}
	return findings
}
