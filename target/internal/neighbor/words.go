package neighbor

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/replica"
)

// addressee is a node, and the copy count that it is asked about.
type addressee struct {
	node   ais.NodeID
	copies int
}

// Questions collects the slots for which nodes are asked for their replica.Word.
type Questions map[addressee]*ais.SlotSet

// Add adds a question.
func (q Questions) Add(node ais.NodeID, copies int, slot ais.Slot) {
	to := addressee{node, copies}
	if q[to] == nil {
		q[to] = &ais.SlotSet{}
	}
	q[to].Add(slot)
}

// Answers has the replies to Questions. It may be nil.
type Answers map[addressee]*answer

type answer struct {
	words map[ais.Slot]replica.Word
	empty ais.SlotSet
}

// Word returns what a node has said of a slot, or false if it has not answered.
func (a Answers) Word(node ais.NodeID, copies int, slot ais.Slot) (replica.Word, bool) {
	reply := a[addressee{node, copies}]
	if reply == nil {
		return replica.Word{}, false
	}
	word, ok := reply.words[slot]
	return word, ok
}

// Empty reports whether a node has said that it holds nothing of a slot.
func (a Answers) Empty(node ais.NodeID, copies int, slot ais.Slot) bool {
	reply := a[addressee{node, copies}]
	return reply != nil && reply.empty.Has(slot)
}

// Words asks all nodes concurrently. After a call has failed, the rest of its questions stay unanswered.
func (c *Client) Words(ctx context.Context, m *cmap.Map, questions Questions) Answers {
	return c.WordsBy(ctx, c.peers.Words, m, questions)
}

// WordsCall asks one node for words.
type WordsCall = func(context.Context, ais.NodeID, *replica.Words) (*replica.Worded, error)

// WordsBy is Words with another call.
func (c *Client) WordsBy(ctx context.Context, ask WordsCall, m *cmap.Map, questions Questions) Answers {
	answers := make(Answers, len(questions))
	var mu sync.Mutex
	flow.Entries(questions, func(to addressee, slots *ais.SlotSet) {
		reply := c.wordsOf(ctx, ask, m, to, slots)
		mu.Lock()
		defer mu.Unlock()
		answers[to] = reply
	})
	return answers
}

func (c *Client) wordsOf(ctx context.Context, ask WordsCall, m *cmap.Map, to addressee, slots *ais.SlotSet) *answer {
	all := &answer{words: make(map[ais.Slot]replica.Word, slots.Count())}
	for batch := range slices.Chunk(slices.Collect(slots.All()), BulkSlots) {
		c.budget.Yield(ctx)
		call, cancel := context.WithTimeout(ctx, StateTimeout)
		reply, err := Ask(call, ask, to.node, &replica.Words{Map: m.Version(), Copies: uint8(to.copies), Slots: SetOf(batch)})
		cancel()
		if err != nil {
			break
		}
		for i := range reply.Words {
			all.words[reply.Words[i].Slot] = reply.Words[i].Word
		}
		for slot := range reply.Empty.All() {
			all.empty.Add(slot)
		}
	}
	return all
}
