package listmerge

import (
	"math"
	"slices"
	"sort"

	"github.com/ais/ais"
)

const (
	// guessedRounds is the number of rounds that ask for an estimate. Later rounds ask for all that a source could
	// contribute, so one more completes the page.
	guessedRounds = 2
	// localRounds complete a page if every source returns what it is asked for.
	localRounds = guessedRounds + 1
	// roundRowsMax bounds the rows that one round asks for, and with them the memory of a page.
	roundRowsMax = 1 << 17
)

// row is an entry with what orders it.
type row[E any] struct {
	name   string
	prefix bool // a common prefix: several sources may have it
	entry  *E
	mark   ais.VersionID // of a page of objects that ends with this row
}

// place is where a source goes on: after a name, and of entries of that name after one.
type place[M comparable] struct {
	name string
	mark M // of the last entry of the name: a version, an upload
	set  bool
}

// source is how far one source has been read.
type source[M comparable] struct {
	done  bool // it has no more rows
	next  place[M]
	given int // rows that it has returned
}

// merging is a page that is being made.
type merging[E any, M comparable] struct {
	sources []source[M]
	limit   int
	rounds  int
	local   bool     // the rounds are bounded, so entries need not be copied to let their replies be freed
	rows    []row[E] // the lowest rows seen, in order, each prefix once; at most limit
	dropped bool     // rows beyond the limit were seen
	spare   []row[E] // the buffer for the next value of rows
}

func newMerging[E any, M comparable](limit, sources int) merging[E, M] {
	return merging[E, M]{limit: max(limit, 0), sources: make([]source[M], sources)}
}

// add merges one reply of a source, which is sorted.
func (m *merging[E, M]) add(i int, rows []row[E], more bool, next place[M]) error {
	s := &m.sources[i]
	s.given += len(rows)
	out, old := slices.Grow(m.spare[:0], min(m.limit, len(rows)*len(m.sources))), m.rows
	for ; len(rows) > 0; rows = rows[1:] {
		r, before := rows[0], 0
		for room := min(len(old), m.limit-len(out)); before < room && old[before].name <= r.name; {
			before++
		}
		out, old = append(out, old[:before]...), old[before:]
		if last := len(out) - 1; r.prefix && before > 0 && out[last].prefix && out[last].name == r.name {
			continue
		}
		if len(out) == m.limit {
			break
		}
		if r.entry != nil && !m.local {
			r.entry = new(*r.entry)
		}
		out = append(out, r)
	}
	kept := min(len(old), m.limit-len(out))
	m.rows, m.spare = append(out, old[:kept]...), m.rows
	m.dropped = m.dropped || len(rows) > 0 || kept < len(old)

	if s.done = !more; more && (next.name == "" || next == s.next) {
		return stuck(i)
	}
	s.next = next
	return nil
}

// covered returns how many of the rows a source can no longer precede.
func (m *merging[E, M]) covered(s *source[M]) int {
	return sort.Search(len(m.rows), func(i int) bool { return !s.next.set || m.rows[i].name > s.next.name })
}

// demand is the number of rows to ask a source for.
type demand struct{ source, rows int }

// nextRound returns what to ask of the sources that could still change the page: nothing if the page is complete.
func (m *merging[E, M]) nextRound() (round []demand) {
	if m.local && m.rounds == localRounds {
		return nil
	}
	total := 0
	for i := range m.sources {
		s := &m.sources[i]
		if s.done {
			continue
		}
		covered := m.covered(s)
		rows := m.limit - covered
		if m.rounds < guessedRounds {
			rows = min(rows, m.guess(s, covered))
		}
		if rows > 0 {
			round, total = append(round, demand{i, rows}), total+rows
		}
	}
	if total > roundRowsMax {
		for i := range round {
			round[i].rows = min(round[i].rows, max(1, roundRowsMax/len(round)))
		}
	}
	m.rounds++
	return round
}

// guess estimates a source's part of the rest of the page from its part so far. It adds two standard deviations,
// because keys fall to sources by chance.
func (m *merging[E, M]) guess(s *source[M], covered int) int {
	part := 1 / float64(len(m.sources))
	if covered > 0 {
		part = min(float64(s.given+1)/float64(covered), 1)
	}
	mean := part * float64(m.limit-covered)
	return int(math.Ceil(mean+2*math.Sqrt(mean))) + 1
}

// result returns the rows that no source can precede any more, and whether the list goes on after them. end is the
// lowest place at which a source has stopped. A list resumes there if there are no rows.
func (m *merging[E, M]) result() (rows []row[E], truncated bool, end place[M]) {
	n, more := len(m.rows), false
	for i := range m.sources {
		s := &m.sources[i]
		if s.done {
			continue
		}
		if !more || s.next.name < end.name {
			end = s.next
		}
		n, more = min(n, m.covered(s)), true
	}
	return m.rows[:n], m.limit > 0 && (more || m.dropped), end
}

// stuck is the error for an answer that would make a list go round in a circle.
func stuck(i int) error {
	return ais.Errorf(ais.Internal, "listing source %d reports more results, but returned none after the requested position", i)
}

// inTurn answers the asks of a round one after another.
func inTurn[A, P any](read func(*A) (P, error)) func([]A) ([]P, error) {
	return func(asks []A) (pages []P, err error) {
		pages = make([]P, len(asks))
		for i := 0; i < len(asks) && err == nil; i++ {
			pages[i], err = read(&asks[i])
		}
		return pages, err
	}
}
