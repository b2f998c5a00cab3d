package sitesettings

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/xact/remote"
)

const (
	path     = "/v1/site-settings"
	callMax  = 30 * time.Second
	replyMax = 256 << 20

	purposeInventory = "site settings inventory"
	purposeChange    = "site settings change"
)

// Envelope is an encrypted message between two clusters.
type Envelope struct {
	Sealed []byte `json:"sealed"`
}

// inventory is what a receiver tells one sender.
type inventory struct {
	Cluster  ais.ClusterID     `json:"cluster"`
	Sends    bool              `json:"sends"`
	Received uint64            `json:"received"`
	Current  map[string]string `json:"current"` // digests by item
	Carried  map[string]string `json:"carried"` // the same, as they were last carried
	Buckets  map[string]string `json:"buckets"` // identities by name
}

// change sets or removes one item.
type change struct {
	From   ais.ClusterID `json:"from"`
	To     ais.ClusterID `json:"to"`
	Serial uint64        `json:"serial"`
	Item   string        `json:"item"`
	// Current and Carried are from the inventory, and must still hold.
	Current string `json:"current"`
	Carried string `json:"carried"`

	Value  *value `json:"value"`             // nil removes the item
	Secret string `json:"secret,omitempty"`  // of a key
	UserID string `json:"user_id,omitempty"` // of the user of a key
	// Record, if set, leaves the item as it is, and records that it was carried with this digest. "" forgets it.
	Record *string `json:"record,omitempty"`
}

func wrap(key *seal.Key, purpose string, message any) (Envelope, error) {
	sealed, err := key.Seal(rand.Reader, purpose, encode(message))
	return Envelope{sealed}, err
}

// open refuses unknown fields, because one that is ignored could be a restriction.
func (e Envelope) open(key *seal.Key, purpose string, message any) error {
	text, err := key.Open(purpose, e.Sealed)
	if err != nil {
		return ais.Errorf(ais.Invalid, "the message is damaged, or not encrypted under the secret key of the request")
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(message); err != nil {
		return ais.Errorf(ais.Invalid, "the message is from a newer release, so upgrade the older cluster: %w", err)
	}
	return nil
}

// receiver is the other cluster. An error of kind Precondition concerns only the item that met it.
type receiver interface {
	inventory(ctx context.Context, of ais.ClusterID) (*inventory, error)
	apply(ctx context.Context, c *change) error
}

// overHTTP is a receiver behind its REST API.
type overHTTP struct{ *remote.Client }

func (r overHTTP) inventory(ctx context.Context, of ais.ClusterID) (*inventory, error) {
	if err := r.CheckSite(ctx); err != nil {
		return nil, err
	}
	reply, err := r.call(ctx, http.MethodGet, "from="+of.String(), nil)
	if err != nil {
		return nil, err
	}
	in := new(inventory)
	return in, reply.open(r.MessageKey(), purposeInventory, in)
}

func (r overHTTP) apply(ctx context.Context, c *change) error {
	e, err := wrap(r.MessageKey(), purposeChange, c)
	if err == nil {
		_, err = r.call(ctx, http.MethodPost, "", encode(e))
	}
	return err
}

func (r overHTTP) call(ctx context.Context, method, query string, body []byte) (Envelope, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, callMax, ais.Errorf(ais.Unavailable, "no reply within %s", callMax))
	defer cancel()
	reply, err := r.Do(ctx, method, path, query, bytes.NewReader(body), int64(len(body)))
	if err != nil {
		return Envelope{}, err
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	var doc struct {
		Envelope
		Error struct{ Kind, Message string }
	}
	_ = json.NewDecoder(io.LimitReader(reply.Body, replyMax)).Decode(&doc) // any other body leaves it empty
	switch status, kind := reply.StatusCode, doc.Error.Kind; {
	case method == http.MethodGet && doc.Sealed != nil, method == http.MethodPost && status == http.StatusNoContent:
		return doc.Envelope, nil
	case kind == "":
		err = ais.Errorf(ais.Unavailable, "remote %q does not answer like an ais cluster (HTTP %d)", r.Name, status)
	case kind == ais.Denied.String():
		err = ais.Errorf(ais.Denied, "remote %q needs a valid root key of its cluster: %s", r.Name, doc.Error.Message)
	case method == http.MethodPost && status < http.StatusInternalServerError:
		err = ais.Errorf(ais.Precondition, "the remote refuses it: %s", doc.Error.Message)
	default:
		err = ais.Errorf(ais.Unavailable, "remote %q: %s", r.Name, doc.Error.Message)
	}
	return Envelope{}, err
}
