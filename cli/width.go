package cli

import (
	"io"
	"strings"
	"unicode/utf8"
)

// pageWidth is the number of columns that the status page fits.
const pageWidth = 100

// printLabelled writes a label and a text, which continues on indented lines. A word is never split.
func printLabelled(w io.Writer, label, text string) {
	const indent = 9
	line := label + strings.Repeat(" ", indent-1-len(label))
	for i, word := range strings.Split(text, " ") {
		if i > 0 && utf8.RuneCountInString(line+word) >= pageWidth {
			notice(w, "%s", line)
			line = strings.Repeat(" ", indent-1)
		}
		line += " " + word
	}
	notice(w, "%s", line)
}

// columnWidths returns the width of each column, and that of the table.
func (t *table) columnWidths() (widths []int, total int) {
	widths = make([]int, len(t.headers))
	for _, row := range append([][]string{t.headers}, t.rows...) {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(printable(cell)))
		}
	}
	for _, width := range widths {
		total += columnGap + width
	}
	return widths, total - columnGap
}

// printFitted writes the table with its headers. Columns beyond pageWidth go into further tables, which repeat the first.
func (t *table) printFitted(w io.Writer) error {
	widths, _ := t.columnWidths()
	for from := 1; from < len(widths); {
		to, used := from+1, widths[0]+columnGap+widths[from]
		for ; to < len(widths) && used+columnGap+widths[to] <= pageWidth; to++ {
			used += columnGap + widths[to]
		}
		part := table{headers: append([]string{t.headers[0]}, t.headers[from:to]...)}
		for _, row := range t.rows {
			part.add(append([]string{row[0]}, row[from:to]...)...)
		}
		if from > 1 {
			notice(w, "")
		}
		if err := part.print(w, true); err != nil {
			return err
		}
		from = to
	}
	return nil
}
