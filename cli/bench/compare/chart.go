package compare

import (
	"cmp"
	"fmt"
	"slices"
)

// The chart has no background, and its colors have enough contrast on white and on black. A color scheme query would
// follow the reader's system rather than the page around the image.
const (
	textColor = "#767676"
	aisColor  = "#2f81f7"
	peerColor = "#959da5"
)

// Lengths in pixels.
const (
	panelWidth = 440
	labelWidth = 130
	barWidth   = 240
	lineHeight = 18
)

// SVG returns a bar chart of the operations per second, with one panel for each shape. The bars of an operation
// are scaled to the fastest system in their panel.
func (r *Result) SVG() []byte {
	var shapes []shape
	shown := slices.DeleteFunc(slices.Clone(r.systems), system.isFloor)
	for _, s := range shown {
		shapes = append(shapes, s.shape)
	}
	slices.SortFunc(shapes, func(a, b shape) int { return cmp.Or(a.disks-b.disks, a.nodes-b.nodes) })
	var panels [][]system
	lines := 0 // of one operation
	for _, on := range slices.Compact(shapes) {
		panel := slices.DeleteFunc(slices.Clone(shown), func(s system) bool { return s.shape != on })
		panels, lines = append(panels, panel), max(lines, len(panel)+1)
	}
	top, rowHeight := 2*lineHeight, lines*lineHeight+lineHeight/2
	out := fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img" font-family="sans-serif" font-size="12" fill="%s">`+"\n",
		len(panels)*panelWidth, top+len(r.rows)*rowHeight, textColor)
	out = append(out, "<title>Operations per second of ais and other S3 servers; longer is better</title>\n"...)
	for i, panel := range panels {
		left := i * panelWidth
		out = fmt.Appendf(out, `<text x="%d" y="%d" font-size="15" font-weight="bold">%s: operations per second</text>`+"\n", left, lineHeight, panel[0].describe())
		for j, of := range r.rows {
			out = r.appendBars(out, panel, of, left, top+j*rowHeight+lineHeight/2)
		}
	}
	return append(out, "</svg>\n"...)
}

// appendBars draws one operation. y is the baseline of its title.
func (r *Result) appendBars(out []byte, panel []system, of row, left, y int) []byte {
	out = fmt.Appendf(out, `<text x="%d" y="%d" font-weight="bold">%s</text>`+"\n", left, y, of.title())
	fastest := 0.0
	for _, s := range panel {
		fastest = max(fastest, r.figures(s, of).rate)
	}
	for _, s := range panel {
		y += lineHeight
		rate, width, color := r.figures(s, of).rate, 0, aisColor
		if rate > 0 {
			width = max(1, int(rate/fastest*barWidth))
		}
		if s.isPeer() {
			color = peerColor
		}
		x := left + labelWidth
		out = fmt.Appendf(out, `<text x="%d" y="%d" text-anchor="end">%s</text>`, x-6, y, products[s.product])
		out = fmt.Appendf(out, `<rect x="%d" y="%d" width="%d" height="13" fill="%s"/>`, x, y-11, width, color)
		out = fmt.Appendf(out, `<text x="%d" y="%d">%s</text>`+"\n", x+width+6, y, number(rate))
	}
	return out
}
