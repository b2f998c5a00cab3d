package nodedir

import (
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/logseal"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/cmap/upgrade"
)

// lostSecretRemedy ends the errors of a start that lacks the cluster secret.
const lostSecretRemedy = `if it is lost, follow "A lost cluster secret" in the recovery guide`

// LogSeal keeps the secrets in a node's control log sealed, unless the previous release may have to open it.
//
// An empty log begins sealed, because its first entries arrive before the level of their cluster is known. It becomes
// plain if the node finds itself in a cluster that is not finalized. The node's own seat shows that: the states before
// its join are history, which passes through the old levels in a finalized cluster too.
//
// During a change from secret A to secret B, both open the log, so the operator can go on or go back after a crash at
// any point. At the end the log gets a new key, which only B opens.
type LogSeal struct {
	log    *raftlog.Log
	asides raftlog.Options
	seat   ais.SeatID
	secret string

	mu           sync.Mutex       // guards what follows; held while the log is rewritten
	key          *logseal.Key     // nil while the log is plain
	followed     ais.ControlIndex // of the newest state; a start replays older ones
	asidesSealed bool
}

// unwrapLogKey returns the key of the sealed values in the log, or nil if there are none. isCurrent tells whether the
// given secret has opened it, and not a former one.
func (d *Dir) unwrapLogKey(secret string) (key *logseal.Key, isCurrent bool, _ error) {
	wrappings, err := findWrappings(d.Boot)
	if err != nil || wrappings == nil {
		return nil, false, err
	}
	for i, candidate := range append([]string{secret}, d.formerSecrets()...) {
		if key := wrappings.Unwrap(candidate); key != nil {
			return key, i == 0, nil
		}
	}
	if strings.TrimSpace(secret) == "" {
		return nil, false, ais.Errorf(ais.Invalid, "the control log in %s needs the cluster secret: set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE; %s",
			logDir(d.Path), lostSecretRemedy)
	}
	return nil, false, ais.Errorf(ais.Denied, "the cluster secret does not open the control log in %s: correct AIS_CLUSTER_SECRET, "+
		"or set AIS_FORMER_CLUSTER_SECRET to the secret of the last start; %s", logDir(d.Path), lostSecretRemedy)
}

func findWrappings(boot *raftlog.Boot) (logseal.Wrappings, error) {
	if !boot.Sealed {
		return nil, nil
	}
	found, err := logseal.Find(boot.Snapshot.Data)
	for _, e := range boot.Entries {
		if found != nil || err != nil {
			break
		}
		found, err = logseal.Find(e.GetData())
	}
	return found, err
}

// OpenState puts the secrets into Boot, which until then has tokens in their place if the log is sealed. It also
// completes a restore from a sealed copy.
func (d *Dir) OpenState() error {
	d.Seal = &LogSeal{log: d.RaftLog, seat: d.Boot.Seat, secret: d.secret, key: d.logKey,
		followed: ais.ControlIndex(d.Boot.Hard.GetCommit()),
		asides:   raftlog.Options{FS: d.Machine.FS, Dir: logDir(d.Path), Logger: d.Log}}
	if err := d.Seal.begin(d.Boot, d.logKeyIsCurrent); err != nil {
		return err
	}
	return d.restoreSecrets(d.generatedSecret)
}

func (s *LogSeal) begin(boot *raftlog.Boot, keyIsCurrent bool) (err error) {
	switch {
	case s.key != nil:
		return s.resume(boot, keyIsCurrent)
	case boot.Sealed || boot.Last() == 0:
		if s.key, err = logseal.Generate(s.secret); err != nil {
			return err
		}
		s.log.Seal(s.key.Seal)
		return nil
	}
	view, err := consensus.StateOf(boot, false)
	if err != nil || view.Level() < feature.SealedLog {
		return err
	}
	return s.renewKey()
}

// resume goes on with a log that has sealed values.
func (s *LogSeal) resume(boot *raftlog.Boot, keyIsCurrent bool) error {
	if err := boot.Recode(s.key.Open); err != nil {
		return err
	}
	if keyIsCurrent {
		s.log.Seal(s.key.Seal)
		return nil
	}
	shared, err := s.key.Share(s.secret)
	if err != nil {
		return err
	}
	return s.rewrite(shared)
}

// Follow gives the log the form that a committed state calls for. If that fails, so does the next write of the log.
func (s *LogSeal) Follow(v *control.View) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if v.Index() < s.followed {
		return
	}
	s.followed = v.Index()
	_, seated := v.Map().BySeat(s.seat)
	var err error
	switch {
	case v.Level() >= feature.SealedLog:
		err = s.sealAll()
	case s.key != nil && seated && !upgrade.IsNew(v):
		err = s.rewrite(nil)
	}
	if err != nil {
		s.asides.Logger.Error("cannot rewrite a control log", "err", err)
	}
}

// sealAll seals the log, and tries once in each process to seal those that were set aside.
func (s *LogSeal) sealAll() error {
	if s.key == nil {
		if err := s.renewKey(); err != nil {
			return err
		}
	}
	if s.asidesSealed {
		return nil
	}
	s.asidesSealed = true
	return raftlog.SealAsides(s.asides, s.key.Seal)
}

// changing reports whether a former secret still opens the log.
func (s *LogSeal) changing() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.key != nil && s.key.Shared()
}

// endChange leaves the current secret as the only one that opens the log.
func (s *LogSeal) endChange() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.key == nil || !s.key.Shared() {
		return nil
	}
	return s.renewKey()
}

func (s *LogSeal) renewKey() error {
	key, err := logseal.Generate(s.secret)
	if err != nil {
		return err
	}
	return s.rewrite(key)
}

// rewrite seals the whole log with another key. With nil it makes the log plain.
func (s *LogSeal) rewrite(next *logseal.Key) error {
	var open, seal raftlog.Recode
	if s.key != nil {
		open = s.key.Open
	}
	if next != nil {
		seal = next.Seal
	}
	if err := s.log.Rewrite(open, seal); err != nil {
		return err
	}
	s.key = next
	return nil
}

// resetTo replaces the closed log by one that begins with a snapshot. If its state was read from a sealed log, it has
// that log's tokens, and the next start opens them.
func (d *Dir) resetTo(s raftlog.Snapshot, seat ais.SeatID) error {
	wrappings, err := logseal.Find(s.Data)
	if err != nil {
		return err
	}
	o := d.logOptions()
	o.Sealed = wrappings != nil
	return raftlog.Reset(o, s, seat)
}
