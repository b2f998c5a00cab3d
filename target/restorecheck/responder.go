package restorecheck

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
)

// responder answers the peers that compare their slots with this target.
type responder struct {
	disks  *Disks
	ledger *ledger
	index  func() ais.ControlIndex // read last for a reply, so that it covers all maps that the reply depends on
}

// summary returns what the caller has confirmed in requestSlots slots.
func (r *responder) summary(ctx context.Context, from ais.NodeID, request summaryRequest) (reply summary, _ error) {
	if err := r.ledger.lock(ctx); err != nil {
		return reply, err
	}
	defer r.ledger.unlock()
	if request.From == 0 { // once for each check
		r.ledger.update()
	}
	for k, confirmed := range r.ledger.peers[from] {
		if k.Slot < request.From || k.Slot-request.From >= requestSlots {
			continue
		}
		if digest, served := r.disks.digest(k); served {
			reply.Slots = append(reply.Slots, evidence{confirmed, digest.Sum})
		}
	}
	reply.Index = r.index()
	return reply, nil
}

// records lists the first ranges of a request, up to pageRecords records in all.
func (r *responder) records(_ context.Context, _ ais.NodeID, request recordsRequest) (reply recordsReply, _ error) {
	reply.Settled = r.disks.Map().Settled()
	room := pageRecords
	for _, wanted := range firstOf(request.Ranges, rangesMax) {
		p, err := r.page(wanted, room)
		if err != nil {
			return reply, err
		}
		reply.Pages = append(reply.Pages, p)
		room -= len(p.Records)
		if p.More || room == 0 {
			break
		}
	}
	reply.Index = r.index()
	return reply, nil
}

func (r *responder) page(wanted logRange, limit int) (page, error) {
	k := wanted.Key
	if err := k.validate(); err != nil {
		return page{}, err
	}
	mine := r.disks.local(k)
	if !mine.sawPurges() {
		return page{Usable: false}, nil
	}
	watermark := mine.stores.digest(k).Stable // first, so that the list has all records up to it
	records, more, err := mine.log(wanted.After, limit)
	if err != nil {
		return page{}, err
	}
	if err := mine.checkUnchanged(); err != nil {
		return page{}, err
	}
	return page{Usable: true, Watermark: watermark, Records: records, More: more}, nil
}

// last answers the first questions of a request with the records that the caller may have lost.
func (r *responder) last(_ context.Context, from ais.NodeID, request lastRequest) (reply lastReply, _ error) {
	mapCurrent := r.disks.Map().Version() >= request.Map
	room := pageRecords
	for _, q := range request.Questions {
		t, err := r.tail(from, q, mapCurrent)
		if err != nil {
			return reply, err
		}
		if len(t.Records) > 0 {
			reply.Tails = append(reply.Tails, t)
		}
		reply.Answered++
		room -= len(t.Records)
		if room <= 0 {
			break
		}
	}
	reply.Index = r.index()
	return reply, nil
}

func (r *responder) tail(caller ais.NodeID, q question, mapCurrent bool) (tail, error) {
	k := q.At.Key
	if err := k.validate(); err != nil {
		return tail{}, err
	}
	digest, _ := r.disks.digest(k)
	same := q.Digest != [2]uint64{} && q.Digest == digest.Sum
	if digest.Count == 0 || same {
		return tail{}, nil
	}
	mine := r.disks.local(k)
	t := tail{Key: k, InSync: mine.inSync, Current: mapCurrent}
	for set := range mine.sets {
		after, ok := mine.offers(set, caller, q)
		if mine.inSync && mapCurrent && mine.member(set, caller) {
			// The whole replica set has the committed records.
			after = later(after, digest.Stable)
		}
		if !ok {
			continue
		}
		records, err := mine.lastRecords(after, q.At.Frontier)
		if err != nil {
			return tail{}, err
		}
		if err := mine.checkUnchanged(); err != nil {
			return tail{}, err
		}
		for _, record := range records {
			if mine.setAt(momentOf(record.Stamp)) == set && r.disks.kept(record) {
				t.Records = append(t.Records, record)
			}
		}
	}
	return t, nil
}

// lastRecords lists a page of the records after a stamp. One record is not enough: the caller may have replaced it
// since. If the caller may have all of that page, a page beyond its frontier follows.
func (l local) lastRecords(after, frontier ais.Stamp) ([]record, error) {
	records, more, err := l.log(after, pageRecords)
	if err != nil || !more || !after.Less(frontier) {
		return records, err
	}
	within := slices.DeleteFunc(records, func(r record) bool { return frontier.Less(r.Stamp) })
	beyond, _, err := l.log(frontier, pageRecords)
	return append(within, beyond...), err
}

// doubt withdraws claims that this target may have copied from the caller.
func (r *responder) doubt(ctx context.Context, _ ais.NodeID, request doubtList) (rpc.None, error) {
	for _, d := range request.Doubts {
		if d.Copies < 1 || d.Copies > ais.CopiesMax || d.Map == 0 {
			return rpc.None{}, ais.Errorf(ais.Invalid, "request has an invalid copy count or map")
		}
	}
	return rpc.None{}, r.disks.Doubt(ctx, request.Doubts)
}
