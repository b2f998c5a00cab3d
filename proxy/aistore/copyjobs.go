package aistore

import (
	"cmp"
	"maps"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/copyobjects"
)

// copyNamesBytesMax leaves room in a job's record for its starter and its options.
const copyNamesBytesMax = 6000

// copyMessage is the value of an action that copies. A job always asks the backend of a cached source, and always continues
// past a key that fails.
type copyMessage struct {
	Prefix     string            `json:"prefix"`
	Prepend    string            `json:"prepend"`
	Extensions map[string]string `json:"ext"`
	DryRun     bool              `json:"dry_run"`
	Sync       bool              `json:"synchronize"`
	Shallow    bool              `json:"non-recurs"`
	To         struct {
		bucketName
		Namespace struct{ UUID, Name string }
	} `json:"tobck"`
}

func (m *copyMessage) options() map[string]string {
	options := map[string]string{}
	if m.Prepend != "" {
		options[copyobjects.ParameterPrepend] = m.Prepend
	}
	if len(m.Extensions) > 0 {
		options[copyobjects.ParameterExtensions] = string(mustJSON(m.Extensions))
	}
	if m.DryRun {
		options[copyobjects.ParameterDryRun] = "true"
	}
	if m.Sync {
		options[copyobjects.ParameterSync] = "true"
	}
	return options
}

func (r *request) copyBucket(from *ais.Bucket, value []byte) (err error) {
	var m copyMessage
	if err := decode(value, &m); err != nil {
		return err
	}
	m.To.Provider, m.To.Name, _, err = splitPlace(r.query.Get(parameterBucketTo))
	if err != nil {
		return err
	}
	return r.startCopies(from, selection{text: m.Prefix}, &m)
}

func (r *request) copyMany(from *ais.Bucket, value []byte) error {
	var m copyMessage
	s, err := readSelection(value)
	if err = cmp.Or(err, decode(value, &m)); err != nil {
		return err
	}
	return r.startCopies(from, s, &m)
}

func (r *request) startCopies(from *ais.Bucket, s selection, m *copyMessage) error {
	if m.Shallow || m.To.Namespace.UUID+m.To.Namespace.Name != "" {
		return unsupported("the field non-recurs or a namespace")
	}
	if record := auditlog.From(r.ctx); record != nil {
		record.SetParam("to", []byte(m.To.Name))
	}
	jobs, err := s.parameters(copyNamesBytesMax)
	if err = cmp.Or(r.needUser(), err); err != nil {
		return err
	}
	to, err := r.prepareCopy(from, s, m)
	if err != nil {
		return err
	}
	ids := make([]string, len(jobs))
	for i, parameters := range jobs {
		maps.Copy(parameters, m.options())
		ids[i], err = r.Jobs.StartCopy(r.context(), r.caller, from, to, parameters)
		if err != nil {
			return err
		}
	}
	r.outlastSecond()
	r.sendStarted(s, ids)
	return nil
}

// outlastSecond returns when the current second is over. A job spares only what was written in a later second than its
// request, and that must cover all that the client writes after the reply.
func (r *request) outlastSecond() {
	next := time.Now().Truncate(time.Second).Add(time.Second)
	_ = flow.Sleep(r.context(), time.Until(next)) // it fails only if nobody waits for the reply
}

// prepareCopy returns the destination. A job makes others wait for both of its buckets, so a caller who may not even copy
// the first key gets none. The job authorizes each key.
func (r *request) prepareCopy(from *ais.Bucket, s selection, m *copyMessage) (*ais.Bucket, error) {
	first, err := r.firstKey(from, s)
	if err != nil {
		return nil, err
	}
	as, err := copyobjects.Destination(m.options(), first)
	if err != nil {
		return nil, err
	}
	to, err := r.copyDestination(m)
	if err != nil || first == "" {
		return to, err
	}
	return to, r.caller.Precheck(gate.PutObject, gate.Resource{Bucket: to, Key: as, Remote: true})
}

// firstKey returns the first key of a selection, or "" if it has none. The caller must be allowed to list or to read it.
func (r *request) firstKey(from *ais.Bucket, s selection) (string, error) {
	first := gate.Resource{Bucket: from, Remote: true}
	switch {
	case len(s.names) > 0:
		first.Key = s.names[0]
	case s.template != nil:
		first.Key = s.template.At(0)
	default:
		return firstListed(ais.ListRequest{Bucket: from, Prefix: s.text, Limit: 1}, r.list)
	}
	return first.Key, cmp.Or(ais.CheckName(first.Key), r.caller.Allow(gate.GetObject, first))
}

// firstListed passes over the empty pages that a long run of delete markers gives.
func firstListed(q ais.ListRequest, list func(*ais.ListRequest) (*ais.ListPage, error)) (string, error) {
	for {
		page, err := list(&q)
		switch {
		case err != nil:
			return "", err
		case len(page.Entries) > 0:
			return page.Entries[0].Name, nil
		case !page.Truncated:
			return "", nil
		}
		q.After = page.Next
	}
}

// copyDestination creates a missing bucket, as AIStore does.
func (r *request) copyDestination(m *copyMessage) (*ais.Bucket, error) {
	b, err := r.bucket(m.To.Provider, m.To.Name)
	own := cmp.Or(m.To.Provider, providerOwn) == providerOwn
	if !ais.IsKind(err, ais.NotFound) || !own || m.DryRun {
		return b, err
	}
	if err := ais.CheckBucketName(m.To.Name); err != nil {
		return nil, err
	}
	return r.caller.CreateBucket(ais.Bucket{Name: m.To.Name})
}
