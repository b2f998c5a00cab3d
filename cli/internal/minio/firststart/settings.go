//go:build linux

package firststart

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/disk"
)

// settingsBase has MinIO's stored settings, by their variables. They may be secret, so they are not in the report.
const settingsBase = "minio-settings.json"

// adoptSettings adds the stored settings of a drive to the plan. It refuses one that restricts access and would be lost.
func (s *Server) adoptSettings(config *miniodrive.Config) (notes []serverimport.Note, _ error) {
	config.RootOff = config.RootOff && s.Getenv(minioserver.RootAccessVariable) != "on"
	if config.RootOff {
		return nil, ais.Errorf(ais.Precondition, "MinIO's drive %s has the setting api root_access=off, but the root key would work in ais.\n"+
			"Accept that with %s=on, or run 'ais server' with a new root key on another directory and then 'ais import --drive %[1]s'", s.Dir, minioserver.RootAccessVariable)
	}
	leftOut, err := minioserver.Inherit(s.Around.Plan, config.Variables, s.Getenv)
	for _, name := range slices.Sorted(maps.Keys(leftOut)) {
		notes = append(notes, serverimport.Note{Kind: driveimport.KindSetting, Name: name, Reason: "not imported: " + leftOut[name].Error()})
	}
	return notes, err
}

func (s *Server) saveSettings(variables map[string]string) error {
	text, err := json.MarshalIndent(variables, "", " ")
	if err != nil {
		return err
	}
	return s.spared(settingsBase).Write(text)
}

// loadSettings adds the settings of a finished takeover to the plan.
func (s *Server) loadSettings() error {
	name := filepath.Join(s.Config.Dir, settingsBase)
	text, err := disk.OS().ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) { // release 0.6.0 took over no settings
		return nil
	}
	if err != nil {
		return err
	}
	var variables map[string]string
	if json.Unmarshal(text, &variables) != nil { // its error could quote a secret
		return ais.Errorf(ais.Corrupt, "%s is damaged: remove that file, and check the settings with 'ais show config' after the next start", name)
	}
	_, err = minioserver.Inherit(s.Around.Plan, variables, s.Getenv) // the takeover has reported what is left out
	return err
}
