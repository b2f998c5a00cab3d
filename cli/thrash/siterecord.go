package thrash

import (
	"fmt"
	"slices"
	"sync"
)

type siteChangeKind string

const (
	sitePut           siteChangeKind = "put"
	siteUpload        siteChangeKind = "multipart"
	siteDelete        siteChangeKind = "delete"
	siteDeleteVersion siteChangeKind = "delete version"
	siteTag           siteChangeKind = "tag"
)

// siteChange is one request of a writer. Without an acknowledgement it may have taken effect or not.
type siteChange struct {
	kind         siteChangeKind
	value        ID     // the content or the tag
	version      string // that it has made, tagged or deleted, if that is known
	acknowledged bool
}

func (c siteChange) writes() bool { return c.kind == sitePut || c.kind == siteUpload }

func (c siteChange) String() string {
	return fmt.Sprintf("%s %s %s acknowledged=%t\n", c.kind, c.value, c.version, c.acknowledged)
}

// after returns the state of a key after the change.
func (c siteChange) after(s siteState) siteState {
	switch {
	case c.writes():
		return siteState{value: c.value}
	case c.kind == siteTag && s != siteState{}:
		return siteState{s.value, c.value.String()}
	}
	return siteState{}
}

// siteHistory is the changes of one key. With a single writer they are in order, and only the last can be unacknowledged.
type siteHistory struct {
	singleWriter bool
	changes      []siteChange
}

// siteRecord is what the writers of both sites have done.
type siteRecord struct {
	mu   sync.Mutex
	keys map[siteKey]siteHistory
}

func newSiteRecord() *siteRecord { return &siteRecord{keys: map[siteKey]siteHistory{}} }

func (r *siteRecord) add(k siteKey, singleWriter bool, c siteChange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.keys[k] = siteHistory{singleWriter, append(r.keys[k].changes, c)}
}

// check compares the sites with each other and with the record, after the writers have ended.
func (r *siteRecord) check(sites [2]siteContent) (found []Violation) {
	for _, content := range sites {
		for k := range content {
			if _, written := r.keys[k]; !written {
				found = append(found, Violation{Kind: Extra, Key: k.path(), Message: k.path() + " was never written"})
			}
		}
	}
	for k, h := range r.keys {
		kind, why := Disagree, "the sites differ"
		if slices.Equal(sites[0][k], sites[1][k]) {
			kind, why = h.check(sites[0][k])
		}
		if kind != "" {
			found = append(found, Violation{Kind: kind, Key: k.path(), Message: k.path() + ": " + why,
				History: fmt.Sprintf("%v\neast:\n%v\nwest:\n%v", h.changes, sites[0][k], sites[1][k])})
		}
	}
	return found
}

func (h siteHistory) has(match func(siteChange) bool) bool {
	return slices.ContainsFunc(h.changes, match)
}

// check returns the first thing that is wrong with the versions of a key, or "".
func (h siteHistory) check(versions []siteVersion) (Wrong, string) {
	byID := map[string]siteState{}
	for _, v := range versions {
		if byID[v.ID] = v.state; v.state.value != (ID{}) && !h.has(func(c siteChange) bool { return c.writes() && c.value == v.state.value }) {
			return WrongBytes, "version " + v.ID + " was not written to this key"
		}
	}
	deleted := h.has(func(c siteChange) bool { return c.kind == siteDelete || c.kind == siteDeleteVersion })
	var acknowledged, attempted, current siteState
	for _, c := range h.changes {
		if attempted = c.after(attempted); !c.acknowledged {
			continue
		}
		acknowledged = attempted
		switch state, there := byID[c.version]; {
		case c.writes() && !deleted && len(versions) == 0:
			return Lost, "the key was never deleted"
		case c.version == "" || c.kind == siteTag:
		case c.kind == siteDeleteVersion && there:
			return Resurrected, "version " + c.version + " was deleted"
		case there && state.value != attempted.value:
			return WrongBytes, "version " + c.version + " has the content of another write"
		case !there && !h.has(func(d siteChange) bool { return d.kind == siteDeleteVersion && d.version == c.version }):
			return Lost, "version " + c.version + " was never deleted"
		}
	}
	if len(versions) > 0 {
		current = versions[0].state
	}
	switch {
	case !h.singleWriter || current == acknowledged || current == attempted:
		return "", ""
	case acknowledged == siteState{}:
		return Resurrected, "its only writer has deleted it"
	}
	return Lost, "the last acknowledged change of its only writer was undone"
}
