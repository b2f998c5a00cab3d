//go:build linux

package minioserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/cmap/control"
)

// Inherit adds the settings that MinIO had stored, named by their variables, to a plan. As in MinIO, the environment overrides
// them. They are defaults, so that 'ais config' can change them. It returns why some are left out, by variable, and fails if
// leaving one out would allow more.
func Inherit(plan *provision.Plan, stored map[string]string, getenv func(string) string) (leftOut map[string]error, _ error) {
	leftOut = map[string]error{}
	for _, v := range settingVariables {
		from := serverOf(stored)
		name, value := from.env.takeFirst(v.names...)
		if name == "" {
			continue
		}
		_, overridden := plan.Settings[v.key]
		switch err := from.set(v.key, v.convert(value), name); {
		case err == nil:
			plan.Defaults[v.key] = from.Plan.Settings[v.key]
		case v.key == control.S3CORSOrigins && !overridden:
			return nil, ais.Errorf(ais.Invalid, "MinIO's stored setting cors_allow_origin cannot be translated, so set its variable: %w", err)
		default:
			leftOut[name] = err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		if suffix, ok := strings.CutPrefix(name, webhookPrefix+"ENABLE"); ok {
			if err := inheritWebhook(plan, suffix, stored, getenv); err != nil {
				leftOut[webhookPrefix+"ENDPOINT"+suffix] = err
			}
		}
	}
	return leftOut, nil
}

func serverOf(variables map[string]string) *Server {
	return &Server{env: &environment{values: variables, used: map[string]bool{}}, Plan: provision.Plan{Settings: map[control.Name]string{}}}
}

// inheritWebhook adds a stored webhook. All webhooks share one key, so it joins those of the environment if there are any.
func inheritWebhook(plan *provision.Plan, suffix string, stored map[string]string, getenv func(string) string) error {
	variables := map[string]string{}
	for _, field := range []string{"ENABLE", "ENDPOINT", "AUTH_TOKEN"} {
		name := webhookPrefix + field + suffix
		variables[name] = cmp.Or(getenv(name), stored[name])
	}
	if getenv(webhookPrefix+"ENABLE"+suffix) != "" { // the plan has it, or it is turned off
		return nil
	}
	from := serverOf(variables)
	if err := from.readWebhooks(); err != nil {
		return err
	}
	into := plan.Defaults
	if plan.Settings[control.NotifyWebhooks] != "" {
		into = plan.Settings
	}
	for key, value := range from.Plan.Settings {
		if value != "" {
			into[key] = strings.TrimSpace(into[key] + " " + value)
		}
	}
	return nil
}
