package cli

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
	"golang.org/x/term"
)

// progressBar shows bytes moved, and objects where there are several. A nil bar shows nothing.
type progressBar struct {
	container *mpb.Progress
	bar       *mpb.Bar
	total     atomic.Int64
}

// newProgress makes a bar if w is a terminal and the user wants to read, not to parse.
func newProgress(w io.Writer, g *globals, title string) *progressBar {
	if g.json || !isTerminal(w) {
		return nil
	}
	return newProgressBar(w, g.units, title)
}

func newProgressBar(w io.Writer, u units, title string) *progressBar {
	p := &progressBar{container: mpb.New(mpb.WithOutput(w), mpb.WithWidth(40), mpb.WithAutoRefresh())}
	p.bar = p.container.AddBar(0,
		mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Name(title+" ")),
		mpb.AppendDecorators(
			decor.Any(func(s decor.Statistics) string { return progressText(u, s.Current, s.Total) }),
			decor.AverageSpeed(decor.SizeB1024(0), "  % .1f"),
		))
	return p
}

// progressText leaves out a total that is not known, as that of standard input.
func progressText(u units, done, total int64) string {
	if total <= 0 {
		return u.size(done)
	}
	total = max(total, done) // a file has grown since it was counted
	return fmt.Sprintf("%3d%%  %s of %s", done*100/total, u.size(done), u.size(total))
}

// expect adds bytes that are still to come.
func (p *progressBar) expect(n int64) {
	if p != nil {
		p.bar.SetTotal(p.total.Add(n), false)
	}
}

// add moves the bar.
func (p *progressBar) add(n int64) {
	if p != nil {
		p.bar.IncrInt64(n)
	}
}

// above returns a writer for lines that must not be drawn over by the bar, which is shown on w.
func (p *progressBar) above(w io.Writer) io.Writer {
	if p == nil {
		return w
	}
	return p.container
}

// stop takes the bar away, and waits until the last line is drawn.
func (p *progressBar) stop() {
	if p != nil {
		p.bar.Abort(true)
		p.container.Wait()
	}
}

// isTerminal reports whether a person looks at what is written to w.
func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
