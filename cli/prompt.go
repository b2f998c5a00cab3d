package cli

import (
	"bufio"
	"context"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/textfile"
)

// question asks for a value that the environment did not supply.
type question struct {
	label    string
	variable string // the variable that could have supplied it
	hidden   bool   // not echoed
	answer   *string
}

// promptFor fills in the answers that are still empty: from a prompt if standard input is a terminal, otherwise from
// one line of it each. Errors never quote an answer.
func promptFor(s Surroundings, questions ...question) error {
	read := lineReader(s)
	for _, q := range questions {
		if *q.answer != "" {
			continue
		}
		line, err := read(q)
		line = strings.TrimSpace(string(textfile.Decode([]byte(line))))
		switch {
		case err != nil && err != io.EOF:
			return ais.Errorf(ais.Invalid, "read the %s: %w", q.label, err)
		case line == "":
			return usagef("no %s was given: set %s, or enter it on standard input", q.label, q.variable)
		case !utf8.ValidString(line) || strings.ContainsFunc(line, unicode.IsControl):
			return usagef("the %s contains control characters or is not UTF-8", q.label)
		}
		*q.answer = line
	}
	return nil
}

func lineReader(s Surroundings) func(question) (string, error) {
	file, ok := s.Stdin.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		lines := bufio.NewReader(io.LimitReader(s.Stdin, 64<<10))
		return func(question) (string, error) { return lines.ReadString('\n') }
	}
	terminal := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{file, s.Stderr}, "")
	return func(q question) (line string, err error) {
		// In raw mode Ctrl-C ends the read instead of the process, so that echo is always restored.
		state, err := term.MakeRaw(int(file.Fd()))
		if err != nil {
			return "", err
		}
		defer func() { _ = term.Restore(int(file.Fd()), state) }() // it fails only if the terminal is gone
		if q.hidden {
			line, err = terminal.ReadPassword(q.label + ": ")
		} else {
			terminal.SetPrompt(q.label + ": ")
			line, err = terminal.ReadLine()
		}
		if err == io.EOF { // Ctrl-C or Ctrl-D
			_, _ = io.WriteString(s.Stderr, "\r\n")
			return "", context.Canceled
		}
		return line, err
	}
}
