//go:build linux

package minioserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
)

// rootVariables are the pairs that set the root key. The first complete one counts.
var rootVariables = [...][2]string{
	{"MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"},
	{"MINIO_ACCESS_KEY", "MINIO_SECRET_KEY"},
	{"AIS_ROOT_ACCESS_KEY", "AIS_ROOT_SECRET_KEY"},
}

// The bounds of a root password in bytes.
const (
	passwordMin = 8
	passwordMax = 128
)

func (s *Server) readRootKey() error {
	var incomplete error
	for _, pair := range rootVariables {
		user, password := userinput.Variable(s.Getenv(pair[0])), userinput.Variable(s.Getenv(pair[1]))
		switch {
		case user != "" && password != "":
			s.env.take(pair[0])
			s.env.take(pair[1])
			return s.setRootKey(pair, user, password)
		case user+password != "" && incomplete == nil:
			incomplete = ais.Errorf(ais.Invalid, "only one of %s and %s is set: set both, because there is no default", pair[0], pair[1])
		}
	}
	return incomplete
}

func (s *Server) setRootKey(pair [2]string, user, password string) error {
	if err := control.Check(control.KeyPut{Key: control.Key{AccessKey: user, Secret: strings.Repeat("x", passwordMin), Root: true}}); err != nil {
		return ais.Errorf(ais.Invalid, "%s: %w", pair[0], err)
	}
	if len(password) < passwordMin || len(password) > passwordMax {
		return ais.Errorf(ais.Invalid, "%s has %d characters: use %d to %d", pair[1], len(password), passwordMin, passwordMax)
	}
	s.Plan.AccessKey = user
	s.Plan.SecretKey = password
	return nil
}

// settingVariables are the variables that become cluster configuration. Of several names, the first that is set counts.
var settingVariables = [...]struct {
	key     control.Name
	names   []string
	convert func(string) string
}{
	{control.S3Region, []string{"MINIO_SITE_REGION", "MINIO_REGION", "MINIO_REGION_NAME"}, strings.TrimSpace},
	{control.S3Domain, []string{"MINIO_DOMAIN"}, lowerList},
	{control.S3CORSOrigins, []string{"MINIO_API_CORS_ALLOW_ORIGIN"}, lowerList},
	{control.S3UploadExpiry, []string{"MINIO_API_STALE_UPLOADS_EXPIRY"}, strings.TrimSpace},
}

// lowerList turns a list with commas into one with spaces, in lower case.
func lowerList(list string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(strings.ToLower(list), ",", " ")), " ")
}

func (s *Server) readSettings() error {
	s.Plan.Defaults = map[control.Name]string{
		control.BucketIgnoreACLs:  "true",
		control.BucketTrimSlashes: "true",
		control.S3CORSOrigins:     "*",
		control.S3UploadExpiry:    "24h",
	}
	s.Plan.Settings = map[control.Name]string{}
	for _, v := range settingVariables {
		if name, value := s.env.takeFirst(v.names...); name != "" {
			if err := s.set(v.key, v.convert(value), name); err != nil {
				return err
			}
		}
	}
	if strings.EqualFold(strings.TrimSpace(s.Getenv("MINIO_PROMETHEUS_AUTH_TYPE")), "public") {
		s.env.take("MINIO_PROMETHEUS_AUTH_TYPE")
		s.Node["public-metrics"] = "true"
	}
	return nil
}

// set adds a setting to the plan, in the form in which the cluster stores it.
func (s *Server) set(key control.Name, value, variable string) error {
	value, err := control.NormalizeSetting(string(key), value)
	if err != nil {
		return ais.Errorf(ais.Invalid, "%s: %w", variable, err)
	}
	s.Plan.Settings[key] = value
	return nil
}

const webhookPrefix = "MINIO_NOTIFY_WEBHOOK_"

// readWebhooks translates the webhooks that are enabled. One without a suffix has the name _, as in MinIO's ARNs.
func (s *Server) readWebhooks() error {
	var hooks, tokens []string
	for _, name := range slices.Sorted(maps.Keys(s.env.values)) {
		suffix, ok := strings.CutPrefix(name, webhookPrefix+"ENABLE")
		if !ok || suffix != "" && suffix[0] != '_' {
			continue
		}
		if on, err := s.env.onOff(name, false); err != nil {
			return err
		} else if !on {
			continue
		}
		id := cmp.Or(strings.TrimPrefix(suffix, "_"), "_")
		endpoint := strings.TrimSpace(s.env.take(webhookPrefix + "ENDPOINT" + suffix))
		if endpoint == "" {
			return ais.Errorf(ais.Invalid, "%s is on, but %sENDPOINT%s is not set", name, webhookPrefix, suffix)
		}
		hooks = append(hooks, id+"="+endpoint)
		token := strings.TrimPrefix(strings.TrimSpace(s.env.take(webhookPrefix+"AUTH_TOKEN"+suffix)), "Bearer ")
		if strings.Contains(token, " ") {
			return ais.Errorf(ais.Invalid, "%sAUTH_TOKEN%s: ais sends only bearer tokens; for Basic, put USER:PASSWORD@ into the endpoint", webhookPrefix, suffix)
		}
		if token != "" {
			tokens = append(tokens, id+"="+token)
		}
	}
	if len(hooks) == 0 {
		return nil
	}
	if err := s.set(control.NotifyWebhooks, strings.Join(hooks, " "), webhookPrefix+"ENDPOINT"); err != nil {
		return err
	}
	return s.set(control.NotifyWebhookTokens, strings.Join(tokens, " "), webhookPrefix+"AUTH_TOKEN")
}
