package main

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// outcomes collects what became of the tests in several reports.
type outcomes struct {
	ran     map[test]bool
	skipped map[test]string // the reason in the last report that has the test
}

// listSkips prints the tests that skipped in one of the reports and ran in none.
func listSkips(w io.Writer, reports []string) error {
	o := outcomes{map[test]bool{}, map[test]string{}}
	for _, path := range reports {
		if err := o.read(path); err != nil {
			return fmt.Errorf("read the report %s: %w", path, err)
		}
	}
	for _, t := range slices.SortedFunc(maps.Keys(o.skipped), compareTests) {
		if !o.ran[t] {
			reason := strings.Join(strings.Fields(o.skipped[t]), " ")
			fmt.Fprintf(w, "%s\t%s\n", t, cmp.Or(reason, "no reason is given"))
		}
	}
	return nil
}

func (o outcomes) read(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if filepath.Ext(path) == ".xml" {
		return o.readJUnit(f)
	}
	return readEvents(f, func(t test, action, output string) {
		switch {
		case t.Test == "": // a package "skips" if it has no tests
		case action == "skip":
			o.skipped[t] = lastMessage(output)
		default:
			o.ran[t] = true
		}
	})
}

// messageStart is what the testing package puts before each message.
var messageStart = regexp.MustCompile(`(?m)^ +\S+\.go:\d+: `)

// lastMessage returns what a skipped Go test has logged last, which is its reason.
func lastMessage(output string) string {
	output, _, _ = strings.Cut(output, "--- SKIP")
	messages := messageStart.Split(output, -1)
	if len(messages) < 2 {
		return ""
	}
	return messages[len(messages)-1]
}

// junitCase is a test case as pytest, Playwright and Node's test runner write it.
type junitCase struct {
	Class   string `xml:"classname,attr"`
	Name    string `xml:"name,attr"`
	Skipped *struct {
		Message string `xml:"message,attr"`
	} `xml:"skipped"`
	Properties []struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	} `xml:"properties>property"`
}

func (c junitCase) reason() string {
	for _, p := range c.Properties {
		if p.Name == "skip" { // Playwright has the reason here
			return p.Value
		}
	}
	return c.Skipped.Message
}

// readJUnit takes the test cases at any depth, because the runners nest their suites differently.
func (o outcomes) readJUnit(r io.Reader) error {
	for d := xml.NewDecoder(r); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		start, ok := token.(xml.StartElement)
		if !ok || start.Name.Local != "testcase" {
			continue
		}
		var c junitCase
		if err := d.DecodeElement(&c, &start); err != nil {
			return err
		}
		if t := (test{c.Class, c.Name}); c.Skipped == nil {
			o.ran[t] = true
		} else {
			o.skipped[t] = c.reason()
		}
	}
}
