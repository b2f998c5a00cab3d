package disktime

import "container/list"

// running is the operations in progress. It tells which of them the disk is probably serving.
type running struct {
	inOrder list.List // the Class of each, the oldest first; a slice would make disk.Traffic incomparable
	clients int       // also those that were overtaken, and have left inOrder
}

func (r *running) add(class Class) *list.Element {
	if class == Client {
		r.clients++
	}
	return r.inOrder.PushBack(class)
}

func (r *running) remove(op Operation) {
	if op.class == Client {
		r.clients--
	}
	if op.kind == reading { // a write may end in the page cache
		r.dropOvertaken(op.entry)
	}
	r.inOrder.Remove(op.entry)
}

// dropOvertaken takes the clients' operations that are older than one that has ended out of the order. A sync returns to
// the end of the disk's queue several times, and would be charged for all that passes it. The long operations of other
// classes keep their place, because those that overtake them have mostly waited for them.
func (r *running) dropOvertaken(ended *list.Element) {
	for older := ended.Prev(); older != nil; {
		next := older.Prev()
		if older.Value.(Class) == Client {
			r.inOrder.Remove(older)
		}
		older = next
	}
}

// served returns the class to charge, or false if the disk is idle.
func (r *running) served() (Class, bool) {
	oldest := r.inOrder.Front()
	if oldest == nil {
		return Client, r.clients > 0
	}
	return oldest.Value.(Class), true
}
