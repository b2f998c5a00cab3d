package identity

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// outagePeriods is after how many periods without a complete recheck the users of a directory are signed out.
const outagePeriods = 10

// schedule is the rechecks of one directory.
type schedule struct {
	running  sync.Mutex // held during a recheck, and guards the fields
	next     time.Time
	complete time.Time // the start of the last recheck that reached every user, or when this node became the primary
}

// Run rechecks the signed-in users of all directories while this node is the primary, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	var children sync.WaitGroup
	defer children.Wait()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for schedules := map[string]*schedule{}; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		kept := map[string]*schedule{}
		for _, p := range s.config.State.View().Providers() {
			if p.Kind != control.ProviderLDAP || !s.config.Primary() {
				continue
			}
			due := schedules[p.Name]
			if due == nil {
				due = &schedule{complete: s.config.Now()}
			}
			if kept[p.Name] = due; due.running.TryLock() { // a directory that hangs does not delay the others
				children.Go(func() {
					defer due.running.Unlock()
					s.recheckIfDue(ctx, p, due)
				})
			}
		}
		schedules = kept
	}
}

func (s *Service) recheckIfDue(ctx context.Context, p *control.Provider, due *schedule) {
	now := s.config.Now()
	if now.Before(due.next) && due.next.Sub(now) <= p.RecheckPeriod() { // the period may have been shortened
		return
	}
	due.next = now.Add(p.RecheckPeriod())
	err := s.recheck(ctx, p)
	if err == nil || ctx.Err() != nil {
		due.complete = now
		return
	}
	s.config.Log.Warn("cannot recheck the users of a directory", "provider", p.Name, "error", err)
	if now.Sub(due.complete) >= outagePeriods*p.RecheckPeriod() {
		_, _, err := s.config.State.Propose(ctx, control.LoginUpdate{Provider: p.Name})
		s.config.Log.Warn("signing out all users of an unreachable directory", "provider", p.Name, "error", err)
	}
}

// recheck looks up each signed-in user of a directory, and stores what has changed.
func (s *Service) recheck(ctx context.Context, p *control.Provider) error {
	logins := map[string][]*control.Login{}
	for _, l := range s.config.State.View().Logins() {
		if l.Provider == p.Name && l.ExpiryUnix > s.config.Now().UnixMilli() {
			logins[l.Name] = append(logins[l.Name], l)
		}
	}
	if len(logins) == 0 {
		return nil
	}
	l, err := s.link(ctx, p)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, max(callMax, outagePeriods*p.RecheckPeriod()))
	defer cancel()
	return l.withDirectory(ctx, func(d directory) error {
		for name, own := range logins {
			_, who, err := d.find(name)
			if err != nil && !ais.IsKind(err, ais.NotFound) {
				return err
			}
			update := control.LoginUpdate{Provider: p.Name, Name: name, Claims: p.Relevant(who.claims)}
			if groups, policies := p.Grants(who.claims); len(groups)+len(policies) == 0 || control.Check(update) != nil {
				update.Claims = nil
			}
			if err := s.store(ctx, update, own); err != nil {
				return err
			}
		}
		return nil
	})
}

// store proposes an update unless all logins already agree with it.
func (s *Service) store(ctx context.Context, update control.LoginUpdate, logins []*control.Login) error {
	for _, l := range logins {
		if !sameClaims(l.Claims, update.Claims) {
			_, _, err := s.config.State.Propose(ctx, update)
			return err
		}
	}
	return nil
}
