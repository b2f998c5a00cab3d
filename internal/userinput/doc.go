// Package userinput reads values as people type them.
//
// It is the one place that decides what 7d, 10G, True, off, yesterday or a comma means, for flags,
// configuration, job parameters and request bodies alike. Input with more than one plausible meaning
// is refused with an error that says what to write instead.
//
// The control state does not use these parsers: every node, also one of an older release, must make the
// same decision about a stored value. Callers convert a value to its canonical form before they store it.
//
// The package builds on every platform.
package userinput
