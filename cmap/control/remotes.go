package control

import (
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// NounRemote is the noun of errors about a remote as a whole, rather than about one of its objects.
const NounRemote ais.Noun = "remote"

// The commands about remotes.
const (
	KindRemotePut    Kind = "remote.put"
	KindRemoteDelete Kind = "remote.delete"
)

// A remote cannot be removed while something refers to it. A reference is the text NAME or NAME/BUCKET[/PREFIX], in a
// bucket property whose name begins with RemotePropertyPrefix, or in the parameter RemoteParameter of an unfinished job.
const (
	RemotePropertyPrefix = "remote."
	RemoteParameter      = "remote"
)

const (
	remotesMax      = 256 // part of apply
	remoteNameMax   = 64
	remoteTextMax   = 1 << 10
	remoteCAMax     = 32 << 10
	remoteSealedMax = 4 << 10
	remoteTokenMax  = 16 << 10 // in place of remoteSealedMax, with a session token
)

// Remote is an S3 endpoint outside the cluster.
type Remote struct {
	Name        string           `json:"name"`
	URL         string           `json:"url"`              // scheme, host and port
	Region      string           `json:"region,omitempty"` // "": the remote is asked
	CA          string           `json:"ca,omitempty"`     // PEM certificates; "": those of the system
	Sealed      []byte           `json:"sealed"`           // both keys, sealed by the key of the cluster
	CreatedUnix int64            `json:"created"`          // milliseconds
	Revision    ais.ControlIndex `json:"revision,omitempty"`
	// Abandoned lists the archives that no bucket uses until they are emptied, as NAME/BUCKET/DIRECTORY.
	Abandoned []string `json:"abandoned,omitempty"`
	RemoteAccess
}

// RemoteAccess says how a remote is reached. The zero value is two keys, no proxy, and the bucket in the path.
type RemoteAccess struct {
	Anonymous       bool   `json:"anonymous,omitempty"`
	HasSessionToken bool   `json:"has_session_token,omitempty"` // it is sealed with the keys
	WebIdentityFile string `json:"web_identity_file,omitempty"` // on each node; its token is exchanged for keys
	RoleARN         string `json:"role_arn,omitempty"`
	STSURL          string `json:"sts_url,omitempty"` // where that exchange happens; "": it follows from the URL
	VirtualHost     bool   `json:"virtual_host,omitempty"`
	Proxy           string `json:"proxy,omitempty"`           // scheme, host and port
	HasProxyLogin   bool   `json:"has_proxy_login,omitempty"` // it is sealed with the keys
}

// RemotePut adds a remote, or replaces the revision that it names.
type RemotePut struct {
	Remote Remote `json:"remote"`
}

// RemoteDelete removes a remote that nothing refers to.
type RemoteDelete struct {
	Name string `json:"name"`
}

// Kind implements Command.
func (RemotePut) Kind() Kind { return KindRemotePut }

// Kind implements Command.
func (RemoteDelete) Kind() Kind { return KindRemoteDelete }

// Remotes returns all remotes, by name.
func (v *View) Remotes() []*Remote { return v.remotes }

// Remote finds a remote by name. The error is of kind NotFound.
func (v *View) Remote(name string) (*Remote, error) {
	r, ok := find(v.remotes, name, remoteName)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, NounRemote, "remote %.100q does not exist", name)
	}
	return r, nil
}

// RemoteUsers returns what refers to a remote, as "bucket NAME", "job ID" and "site settings".
func (v *View) RemoteUsers(name string) (users []string) {
	refers := func(text string) bool { return text == name || strings.HasPrefix(text, name+"/") }
	for _, b := range v.byName {
		if slices.ContainsFunc(slices.Collect(maps.Keys(b.Properties)), func(p string) bool {
			return strings.HasPrefix(p, RemotePropertyPrefix) && refers(b.Properties[p])
		}) {
			users = append(users, "bucket "+b.Name)
		}
	}
	for _, x := range v.xactions {
		if !x.State.Finished() && refers(x.Parameters[RemoteParameter]) {
			users = append(users, "job "+x.ID)
		}
	}
	if _, linked := v.SiteLink(name); linked {
		users = append(users, "site settings")
	}
	return users
}

func remoteName(r *Remote) string { return r.Name }

// CheckRemoteName reports whether a remote may have this name.
func CheckRemoteName(name string) error {
	valid := name != "" && len(name) <= remoteNameMax
	for i, r := range name {
		alphanumeric := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
		valid = valid && (alphanumeric || i > 0 && (r == '-' || r == '_' || r == '.'))
	}
	if !valid {
		return ais.NounErrorf(ais.Invalid, NounRemote, "remote name %.100q: use up to %d letters, digits, '.', '_' and '-', starting with a letter or digit",
			name, remoteNameMax)
	}
	return nil
}

func (c RemotePut) check() error {
	r := &c.Remote
	switch {
	case r.URL == "" || len(r.URL) > remoteTextMax || len(r.Region) > remoteTextMax:
		return ais.NounErrorf(ais.Invalid, NounRemote, "a remote needs a URL; it and the region may have %d bytes each", remoteTextMax)
	case max(len(r.WebIdentityFile), len(r.RoleARN), len(r.STSURL), len(r.Proxy)) > remoteTextMax:
		return ais.NounErrorf(ais.Invalid, NounRemote, "the web identity file, role, STS URL and proxy of a remote may have %d bytes each", remoteTextMax)
	case len(r.CA) > remoteCAMax:
		return ais.NounErrorf(ais.Invalid, NounRemote, "the CA certificates exceed %s: give only those that the remote needs", FormatSize(remoteCAMax))
	case len(r.Sealed) == 0 || len(r.Sealed) > remoteTokenMax || len(r.Sealed) > remoteSealedMax && !r.HasSessionToken:
		return ais.NounErrorf(ais.Invalid, NounRemote, "the keys of the remote are missing or too long")
	}
	return CheckRemoteName(r.Name)
}

func (c RemotePut) apply(next *View, at ais.ControlIndex) (Result, error) {
	r := c.Remote
	old, err := next.Remote(r.Name)
	switch found := err == nil; {
	case !found && r.Revision != 0:
		return Result{}, err
	case !found && len(next.remotes) >= remotesMax:
		return Result{}, ais.NounErrorf(ais.Invalid, NounRemote, "the cluster has reached its limit of %d remotes", remotesMax)
	case found && r.Revision == 0:
		return Result{}, ais.NounErrorf(ais.Exists, NounRemote, "remote %q exists", r.Name)
	case found && r.Revision != old.Revision:
		return Result{}, ais.NounErrorf(ais.Precondition, NounRemote, "remote %q was changed by another request", r.Name)
	}
	r.Revision = at
	next.remotes = placed(next.remotes, &r, remoteName)
	return Result{}, nil
}

func (c RemoteDelete) check() error { return nil }

func (c RemoteDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	if _, err := next.Remote(c.Name); err != nil {
		return Result{}, err
	}
	if users := next.RemoteUsers(c.Name); len(users) > 0 {
		const shown = 5
		return Result{}, ais.NounErrorf(ais.Precondition, NounRemote, "remote %q is in use by %s", c.Name, strings.Join(users[:min(shown, len(users))], ", "))
	}
	next.remotes = without(next.remotes, func(r *Remote) bool { return r.Name == c.Name })
	next.setImportLedger(c.Name, nil)
	return Result{}, nil
}

func (s *snapshot) remoteList(v *View) error {
	if v.remotes = s.Remotes; !ordered(v.remotes, remoteName) {
		return s.corrupt("holds a remote twice or out of order")
	}
	return nil
}
