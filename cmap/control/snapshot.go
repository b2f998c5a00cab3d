package control

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// snapshotFormat is the format of snapshots. No release wrote format 1.
const snapshotFormat = 2

// snapshot is the whole state as JSON, in one spelling, so that equal states have equal bytes.
type snapshot struct {
	Format     int               `json:"format"`
	Index      ais.ControlIndex  `json:"index"`       // of the last entry in it
	GrantIndex ais.ControlIndex  `json:"grant_index"` // see View.GrantIndex
	Level      uint32            `json:"level"`
	Cluster    Cluster           `json:"cluster"`
	Primary    Primary           `json:"primary"`
	Secrets    *Secrets          `json:"secrets,omitempty"`
	Map        *cmap.Map         `json:"map"`
	Buckets    []*ais.Bucket     `json:"buckets"`            // by name
	Deletes    []Deletion        `json:"deletes"`            // by bucket
	Keys       []*Key            `json:"keys"`               // by access key
	Users      []*User           `json:"users,omitempty"`    // by name
	Groups     []*Group          `json:"groups,omitempty"`   // by name
	Policies   []*PolicyDocument `json:"policies,omitempty"` // by name
	Seal       *Seal             `json:"seal,omitempty"`
	Roots      []Root            `json:"roots,omitempty"`      // by number
	Remotes    []*Remote         `json:"remotes,omitempty"`    // by name
	Config     map[string]values `json:"config"`               // by node, the cluster's under ""
	LeaseMost  int64             `json:"lease_most,omitempty"` // see View.LeaseMost; nanoseconds
	Graceful   bool              `json:"graceful,omitempty"`   // see View.AlwaysGraceful
	Xactions   []*Xaction        `json:"xactions"`
	Recent     []*outcome        `json:"recent"` // by index

	Histories map[ais.BucketID]*ais.CopyHistory `json:"copy_histories,omitempty"`

	Removed []ais.BucketID `json:"removed_buckets,omitempty"`

	KMSRoots []KMSRoot `json:"kms_roots,omitempty"` // oldest first

	Notices Notices `json:"notices,omitzero"`

	ArchiveTokens []ArchiveToken `json:"archive_tokens,omitempty"`

	ImportLedgers map[string]map[string]string `json:"import_ledgers,omitempty"`

	Disks      []NodeDisks `json:"disks,omitempty"` // by node
	Departures []Departure `json:"departures,omitempty"`
	Auto       Auto        `json:"auto,omitzero"`

	KeptQuotas []QuotaKeep `json:"kept_quotas,omitempty"` // oldest first

	Replications map[ais.BucketID]*Replication `json:"replications,omitempty"`
	Receipts     map[ais.BucketID][]Receipt    `json:"receipts,omitempty"`

	Providers []*Provider `json:"identity_providers,omitempty"` // by name
	Logins    []*Login    `json:"logins,omitempty"`             // by key

	SignOns     []*SignOnUser `json:"sign_on_users,omitempty"` // by key
	Generations []*generation `json:"generations,omitempty"`   // by name

	Links []*SiteLink `json:"site_links,omitempty"` // by remote
	Sites []*Site     `json:"sites,omitempty"`      // by cluster

	Devices   []*Device       `json:"devices,omitempty"`         // by id
	Endpoints []BlockEndpoint `json:"block_endpoints,omitempty"` // by node
	nextState
}

// EncodeSnapshot is the state as bytes: equal states have equal bytes.
func EncodeSnapshot(v *View) ([]byte, error) {
	s := snapshot{
		Format:     snapshotFormat,
		Index:      v.index,
		GrantIndex: v.grantIndex,
		Level:      v.level,
		Cluster:    v.cluster,
		Primary:    v.primary,
		Secrets:    v.secrets,
		Map:        v.nodes,
		Buckets:    append([]*ais.Bucket{}, v.byName...), // an empty list is [], never null
		Deletes:    append([]Deletion{}, v.deletions...),
		Keys:       append([]*Key{}, v.keys...),
		Users:      v.users,
		Groups:     v.groups,
		Policies:   v.policies,
		Seal:       v.seal,
		Roots:      v.roots,
		KMSRoots:   v.kmsRoots,
		Remotes:    v.remotes,
		Links:      v.links,
		Sites:      v.sites,
		Config:     v.set,
		LeaseMost:  int64(v.leaseMost),
		Graceful:   v.graceful,
		Xactions:   append([]*Xaction{}, v.xactions...),
		Recent:     append([]*outcome{}, v.recent...),
		Histories:  v.histories,
		Removed:    v.gone,
		KeptQuotas: v.keptQuotas,
		Notices:    v.notices,

		ArchiveTokens: v.archiveTokens,
		ImportLedgers: v.importLedgers,

		Disks:      v.disks,
		Departures: v.departures,
		Auto:       v.auto,

		Devices:   v.devices,
		Endpoints: v.endpoints,
		nextState: v.next,
	}
	s.Replications = v.replications
	s.Receipts = v.receipts
	s.SignOns = v.signOns
	s.Generations = v.generations
	s.Providers, s.Logins = v.providers, v.logins
	if s.Config == nil {
		s.Config = map[string]values{}
	}
	b, err := marshal(s)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "control: encode the snapshot of index %d: %w", v.index, err)
	}
	return b, nil
}

// DecodeSnapshot reads what EncodeSnapshot gives, and holds it to what every state keeps
// to. The error is of kind Corrupt, or Invalid where a newer ais wrote it.
func DecodeSnapshot(b []byte) (*View, error) {
	var head struct {
		Format int `json:"format"`
	}
	if bytes.HasPrefix(b, fmt.Appendf(nil, `{"format":%d,`, snapshotFormat)) {
		head.Format = snapshotFormat // saves a pass over all buckets
	} else if err := json.Unmarshal(b, &head); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "control: snapshot is not readable: %w", err)
	}
	if head.Format < snapshotFormat {
		return nil, ais.Errorf(ais.Invalid, "control: snapshot has format %d, which no release of ais wrote", head.Format)
	}
	if head.Format > snapshotFormat {
		return nil, ais.Errorf(ais.Invalid, "control: snapshot has format %d, this ais supports up to %d: a newer ais wrote it", head.Format, snapshotFormat)
	}
	s := &snapshot{}
	if err := unmarshal(b, s); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "control: snapshot is not readable: %w", err)
	}
	return s.view()
}

// view is the state that s describes, if it can be.
func (s *snapshot) view() (*View, error) {
	if s.Level > Level {
		return nil, ais.Errorf(ais.Invalid, "control: snapshot of index %d has command level %d, this ais supports up to %d: it needs a newer ais", s.Index, s.Level, Level)
	}
	if s.Map == nil || s.Level == 0 || s.GrantIndex > s.Index {
		return nil, s.corrupt("has no map, no level or a grant index of %d", s.GrantIndex)
	}
	v := &View{
		index:      s.Index,
		grantIndex: s.GrantIndex,
		level:      s.Level,
		cluster:    s.Cluster,
		primary:    s.Primary,
		secrets:    s.Secrets,
		nodes:      s.Map,
		leaseMost:  time.Duration(max(s.LeaseMost, 0)),
		graceful:   s.Graceful,
		set:        s.Config,
		config:     newConfig(s.Config[""]),
		gone:       s.Removed,
		keptQuotas: s.KeptQuotas,
		notices:    s.Notices,

		archiveTokens: s.ArchiveTokens,
		importLedgers: s.ImportLedgers,

		next: s.nextState,
	}
	for _, fill := range [...]func(*View) error{s.buckets, s.deletes, s.copyHistories, s.accessKeys, s.people, s.rootKeys, s.remoteList, s.identities, s.signOnUsers, s.siteList, s.replicationList, s.receiptList, s.blockDevices, s.hardware, s.register, s.proposals} {
		if err := fill(v); err != nil {
			return nil, err
		}
	}
	v.usage = new(View).usageAfter(v)
	return v, nil
}

func (s *snapshot) corrupt(format string, args ...any) error {
	args = append([]any{s.Index}, args...)
	return ais.Errorf(ais.Corrupt, "control: snapshot of index %d "+format, args...)
}

func (s *snapshot) buckets(v *View) error {
	for _, b := range s.Buckets {
		if b == nil || b.ID == 0 || ais.ControlIndex(b.ID) > b.Revision || b.Revision > s.Index {
			return s.corrupt("holds an invalid bucket: %+v", b)
		}
		at, found := searchName(v.byName, b.Name)
		atID, foundID := searchID(v.byID, b.ID)
		if found || foundID || at != len(v.byName) {
			return s.corrupt("holds bucket %q twice or out of order", b.Name)
		}
		v.byName = append(v.byName, b)
		v.byID = slices.Insert(v.byID, atID, b)
	}
	return nil
}

func (s *snapshot) deletes(v *View) error {
	for _, d := range s.Deletes {
		if b, ok := v.BucketByID(d.Bucket); !ok || !b.Deleting {
			return s.corrupt("holds the delete of bucket %d, which is not being deleted", d.Bucket)
		}
		if at, found := searchDeletion(v.deletions, d.Bucket); found || at != len(v.deletions) {
			return s.corrupt("holds the delete of bucket %d twice or out of order", d.Bucket)
		}
		v.deletions = append(v.deletions, d)
	}
	return nil
}

func (s *snapshot) accessKeys(v *View) error {
	for _, k := range s.Keys {
		if k == nil {
			return s.corrupt("holds an empty key")
		}
		if at, found := searchKey(v.keys, k.AccessKey); found || at != len(v.keys) {
			return s.corrupt("holds access key %q twice or out of order", k.AccessKey)
		}
		v.keys = append(v.keys, k)
	}
	return nil
}

func (s *snapshot) register(v *View) error {
	ids, keys := make(map[string]bool, len(s.Xactions)), make(map[string]bool)
	for _, x := range s.Xactions {
		if x == nil || x.State >= xactionStates || x.Revision > s.Index || ids[x.ID] || keys[x.Key] {
			return s.corrupt("holds an invalid or duplicate xaction: %+v", x)
		}
		ids[x.ID] = true
		if x.Key != "" {
			keys[x.Key] = true
		}
	}
	v.xactions = s.Xactions
	return nil
}

func (s *snapshot) proposals(v *View) error {
	ids, last := make(map[ProposalID]bool, len(s.Recent)), ais.ControlIndex(0)
	for _, o := range s.Recent {
		if o == nil || o.ID == (ProposalID{}) || ids[o.ID] || o.Index <= last || o.Index > s.Index {
			return s.corrupt("holds an invalid or out-of-order proposal: %+v", o)
		}
		ids[o.ID], last = true, o.Index
	}
	if len(s.Recent) > recentMax {
		return s.corrupt("holds %d proposals: at most %d", len(s.Recent), recentMax)
	}
	v.recent = s.Recent
	return nil
}
