package identity

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// outagePeriods is after how many periods without a complete recheck the users of a directory are suspended.
const outagePeriods = 10

// schedule is the rechecks of one directory.
type schedule struct {
	running  sync.Mutex // held during a recheck, and guards the fields
	next     time.Time
	complete time.Time // the start of the last recheck that reached every user with access, or when this node became the primary
}

// Run rechecks the signed-in users of all directories while this node is the primary, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	var children sync.WaitGroup
	defer children.Wait()
	for schedules := map[string]*schedule{}; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-flow.Tick(time.Second):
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
		_, _, err := s.config.State.Propose(ctx, suspension(p, ""))
		s.config.Log.Warn("suspending all users of an unreachable directory", "provider", p.Name, "error", err)
	}
}

// suspension stops the credentials of a user, or of all.
func suspension(p *control.Provider, name string) control.LoginUpdate {
	return control.LoginUpdate{Provider: p.Name, Name: name, Suspend: true}
}

// recheck looks up each signed-in user of a directory, and stores what has changed. Only the users with access can make
// it fail: neither one unreadable entry nor a slow recovery may suspend everybody again.
func (s *Service) recheck(ctx context.Context, p *control.Provider) error {
	active := map[string][]*control.Login{}
	suspended := map[string][]*control.Login{}
	for _, l := range s.config.State.View().Logins() {
		switch {
		case l.Provider != p.Name || l.ExpiryUnix <= s.config.Now().UnixMilli():
		case l.Suspended():
			suspended[l.Name] = append(suspended[l.Name], l)
		default:
			active[l.Name] = append(active[l.Name], l)
		}
	}
	if err := s.recheckUsers(ctx, p, active, outagePeriods*p.RecheckPeriod()); err != nil {
		return err
	}
	if err := s.recheckUsers(ctx, p, suspended, p.RecheckPeriod()); err != nil && ctx.Err() == nil {
		s.config.Log.Warn("cannot recheck the suspended users of a directory", "provider", p.Name, "error", err)
	}
	return nil
}

// recheckUsers stops at the first error. The order is random, so later calls get past a user that always fails.
func (s *Service) recheckUsers(ctx context.Context, p *control.Provider, logins map[string][]*control.Login, limit time.Duration) error {
	if len(logins) == 0 {
		return nil
	}
	l, err := s.link(ctx, p)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, max(callMax, limit))
	defer cancel()
	return l.withDirectory(ctx, func(d directory) error {
		for name, own := range logins {
			who, err := d.find(name)
			if err != nil && !ais.IsKind(err, ais.NotFound) {
				return err
			}
			if err := s.store(ctx, s.updateFor(p, name, who), own); err != nil {
				return err
			}
		}
		return nil
	})
}

// updateFor returns what follows from the directory's answer. Anybody can cause a lockout, so that ends nothing for good.
func (s *Service) updateFor(p *control.Provider, name string, who person) control.LoginUpdate {
	update := control.LoginUpdate{Provider: p.Name, Name: name, Claims: p.Relevant(who.claims)}
	groups, policies := p.Grants(who.claims)
	switch {
	case len(groups)+len(policies) == 0 || control.Check(update) != nil:
		update.Claims = nil
	case who.lockedOut || s.anyDisabled(p, who.aliases...):
		return suspension(p, name)
	}
	return update
}

// store proposes an update unless all logins already agree with it.
func (s *Service) store(ctx context.Context, update control.LoginUpdate, logins []*control.Login) error {
	ends := len(update.Claims) == 0 && !update.Suspend
	differs := func(l *control.Login) bool { return !sameClaims(l.Claims, update.Claims) }
	if !ends && !slices.ContainsFunc(logins, differs) {
		return nil
	}
	_, _, err := s.config.State.Propose(ctx, update)
	return err
}
