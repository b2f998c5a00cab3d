package mutants

// powerTable has the rules that only a power cut under a real filesystem shows. Their tests need root and MinIO.
func powerTable() []mutation {
	const cuts = "test/integration/internal/powercut"
	return []mutation{
		{"power cut: a sync reaches the disk", cuts, "TestPowerCutsDuringWrites",
			"internal/disk/osfile.go", edits{"return unix.Fdatasync(f.fd)": "return nil"}},
		{"power cut: an import stores no checkpoint beyond a key in progress", cuts, "TestPowerCutsDuringAnImport",
			"xact/importbucket/pass.go", edits{"k := w.begin(both.key, checkpoint)": "k := w.begin(both.key, false)\nif checkpoint {\np.task.Reached(both.key)\n}"}},
		{"power cut: a move syncs its list of keys before it deletes them", cuts, "TestPowerCutsDuringAMove",
			"cli/internal/minio/driveimport/sweep.go", edits{
				"disk.OS().WriteFileSync(filepath.Join(s.drive.Dir, miniodrive.MoveFile), text)": "os.WriteFile(filepath.Join(s.drive.Dir, miniodrive.MoveFile), text, 0o600)"}},
	}
}
