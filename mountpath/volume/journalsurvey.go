package volume

import (
	"context"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// savedPayloadMax is the size up to which the journal keeps the payload of a system record. That includes limits and notices,
// which decide on the steps. The lists of volumes of a large disk would add up to gigabytes.
const savedPayloadMax = 256

// savedSurvey is the row of the journal with all that the survey of one volume has found.
type savedSurvey struct {
	Size     int64 // of the file, after the survey
	Payloads bool  // see tail
	End      int64 // of the last record
	Gaps     []gap
	Bounds   []savedBound
	Systems  []savedSystem
	Lists    []savedList
}

type savedBound struct {
	Offset int64
	LSN    ais.LSN
}

type savedSystem struct {
	Record  format.Record
	At      span
	Payload []byte // nil if it is larger than savedPayloadMax
}

type savedList struct {
	At     span
	LSN    ais.LSN
	Stored format.StoredLen
	Shard  ais.VolumeID
}

func surveyKey(id ais.VolumeID) []byte { return appendID([]byte{spaceJournal}, id) }

// surveyAndSave surveys a tail. A rebuild commits the result to its journal.
func (r *replayer) surveyAndSave(ctx context.Context, t *tail) error {
	firstSystem := len(r.systems)
	firstList := len(r.lists)
	if err := r.survey(ctx, t); err != nil || r.journal == nil {
		return err
	}
	saved := savedSurvey{Size: t.f.size, Payloads: t.payloads, End: t.f.row.End, Gaps: t.gaps}
	for _, bound := range t.bounds.behind {
		saved.Bounds = append(saved.Bounds, savedBound{Offset: bound.offset, LSN: bound.lsn})
	}
	for _, x := range r.systems[firstSystem:] {
		system := savedSystem{Record: x.rec, At: x.at}
		if len(x.payload) <= savedPayloadMax {
			system.Payload = x.payload
		}
		saved.Systems = append(saved.Systems, system)
	}
	for _, list := range r.lists[firstList:] {
		saved.Lists = append(saved.Lists, savedList{At: list.at, LSN: list.lsn, Stored: list.stored, Shard: list.shard})
	}
	if err := r.b.setJSON(surveyKey(t.f.id), saved); err != nil {
		return err
	}
	return r.commit()
}

// restoreSurvey has the effect of survey, but reads only the gaps of the volume. It fails if the file has changed.
func (r *replayer) restoreSurvey(ctx context.Context, t *tail) error {
	if err := interrupted(ctx); err != nil {
		return err
	}
	r.s.opt.Progress.step()
	f := t.f
	var saved savedSurvey
	if err := r.journal.read(surveyKey(f.id), &saved); err != nil {
		return err
	}
	changed := fmt.Errorf("volume %s has changed", f.id)
	if saved.Size != f.size || saved.Payloads != t.payloads {
		return changed
	}
	for _, g := range saved.Gaps { // a good copy may have been written over the file
		_, err := f.scan(g.From, g.To, t.payloads, func(*found) error { return changed })
		if err != nil {
			return err
		}
	}
	f.row.End = saved.End
	t.gaps = saved.Gaps
	for _, bound := range saved.Bounds {
		t.bounds.behind = append(t.bounds.behind, gapBound{offset: bound.Offset, lsn: bound.LSN})
	}
	for _, x := range saved.Systems {
		r.systems = append(r.systems, found{rec: x.Record, at: x.At, payload: x.Payload, file: f})
	}
	for _, list := range saved.Lists {
		r.lists = append(r.lists, listRef{file: f, at: list.At, lsn: list.LSN, stored: list.Stored, shard: list.Shard})
	}
	r.s.judgeSurvey(t)
	return nil
}
