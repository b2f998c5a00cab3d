package remote

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"path"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/minioenvelope"
)

// admin makes a call of MinIO's admin API, whose errors are not those of S3.
func (c *Client) admin(ctx context.Context, call string, query url.Values, action string) (text []byte, _ error) {
	f, err := c.send(ctx, &request{Method: http.MethodGet, Key: "minio/admin/v3/" + call, Query: query}, whole(&text))
	switch {
	case f == nil:
		return text, err
	case f.cause != nil, f.status >= http.StatusBadGateway, f.status == http.StatusTooManyRequests:
		return nil, c.errorOf(away("is busy or unreachable"), f)
	case f.status == http.StatusForbidden:
		return nil, ais.NounErrorf(ais.Denied, control.NounRemote, "remote %q denies access: its keys need %s", c.Name, action)
	}
	return nil, ais.NounErrorf(ais.Invalid, control.NounRemote, "remote %q answers %s with status %d", c.Name, call, f.status)
}

// IAM is the export of MinIO's users, groups, policies and keys.
type IAM struct {
	Export []byte // a zip file, as 'mc admin cluster iam export' writes it
	// Root is the parent that the export gives to root's service accounts. It is known only if the remote has root's key.
	Root string
	// Withheld is the user or service account whose secret key was removed, because it is the remote's own.
	Withheld string
}

// accounts is the content of users.json or svcaccts.json.
type accounts map[string]map[string]json.RawMessage

// ExportIAM reads the export of a MinIO server.
func (c *Client) ExportIAM(ctx context.Context) (*IAM, error) {
	if _, minio, err := c.Buckets(ctx); err != nil {
		return nil, err
	} else if !minio {
		return nil, invalid("remote %q is not MinIO", c.Name)
	}
	s, err := c.sessions.current(ctx)
	if err != nil {
		return nil, err
	}
	if s == nil {
		return nil, invalid("remote %q is anonymous", c.Name)
	}
	text, err := c.admin(ctx, "export-iam", nil, "admin:ExportIAM")
	if err != nil {
		return nil, err
	}
	out := &IAM{}
	out.Export, err = editAccounts(text, func(all accounts) error {
		for name, account := range all {
			var parent string
			if json.Unmarshal(account["parent"], &parent) == nil && parent == s.keys.Access && s.keys.Token == "" {
				out.Root = parent
			}
			if name == s.keys.Access {
				out.Withheld = name
				delete(account, "secretKey")
			}
			if string(account["claims"]) != "null" {
				continue
			}
			if err := c.completeAccount(ctx, name, account, s.keys.Secret); err != nil {
				return err
			}
		}
		return nil
	})
	if out.Withheld != "" { // a key that is neither temporary nor in the export is root's
		out.Root = ""
	}
	return out, err
}

// completeAccount adds what the exports of 2023 lack: a service account's expiry, and whether it has a policy of its own.
// An account whose limits stay unknown loses its secret, so it is not imported.
func (c *Client) completeAccount(ctx context.Context, name string, account map[string]json.RawMessage, secret string) error {
	var info struct {
		ImpliedPolicy bool
		Policy        string
		Expiration    json.RawMessage
	}
	text, err := c.admin(ctx, "info-service-account", url.Values{"accessKey": {name}}, "admin:ListServiceAccounts")
	if VerdictOf(err) == Away || ctx.Err() != nil {
		return cmp.Or(err, ctx.Err())
	}
	if err == nil {
		text, err = decrypt(text, secret)
	}
	if err != nil || json.Unmarshal(text, &info) != nil || !info.ImpliedPolicy && !json.Valid([]byte(info.Policy)) {
		delete(account, "secretKey")
		return nil //nolint:nilerr // the import names the account
	}
	if info.Expiration != nil {
		account["expiration"] = info.Expiration
	}
	if info.ImpliedPolicy {
		account["claims"] = json.RawMessage(`{"sa-policy":"inherited-policy"}`)
	} else {
		account["sessionPolicy"] = json.RawMessage(info.Policy)
	}
	return nil
}

func decrypt(body []byte, secret string) ([]byte, error) {
	salt, algorithm, err := minioenvelope.ReadHeader(body)
	if err != nil {
		return nil, err
	}
	envelope, err := minioenvelope.New(secret, salt, algorithm)
	if err != nil {
		return nil, err
	}
	return envelope.Open(body)
}

// editAccounts returns an export in which edit has changed the users and the service accounts. Its errors quote no content.
func editAccounts(export []byte, edit func(accounts) error) ([]byte, error) {
	damaged := invalid("the IAM export of the remote is not readable")
	from, err := zip.NewReader(bytes.NewReader(export), int64(len(export)))
	if err != nil {
		return nil, damaged
	}
	var out bytes.Buffer
	to := zip.NewWriter(&out)
	for _, file := range from.File {
		if name := path.Base(file.Name); name != "users.json" && name != "svcaccts.json" {
			if to.Copy(file) != nil {
				return nil, damaged
			}
			continue
		}
		var all accounts
		content, err := file.Open()
		if err != nil || json.NewDecoder(io.LimitReader(content, documentMax)).Decode(&all) != nil {
			return nil, damaged
		}
		if err := edit(all); err != nil {
			return nil, err
		}
		edited, err := to.Create(file.Name)
		if err != nil || json.NewEncoder(edited).Encode(all) != nil {
			return nil, damaged
		}
	}
	err = to.Close()
	return out.Bytes(), err
}
