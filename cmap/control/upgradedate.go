package control

import "time"

// upgradeDateKey stores when the last node was upgraded. It is kept among the configuration values because the previous
// release, to which the cluster can still return, carries an unknown key along. It is no setting: users cannot name it.
const upgradeDateKey = "upgrade.completed_at"

// UpgradeDate returns the time that SetUpgradeDate has recorded, if there is one.
func (v *View) UpgradeDate() (time.Time, bool) {
	date, err := time.Parse(time.RFC3339Nano, v.set[""][upgradeDateKey])
	return date, err == nil
}

// SetUpgradeDate returns the command that records when the last node was upgraded.
func SetUpgradeDate(date time.Time) Command {
	return ConfigSet{Values: map[string]string{upgradeDateKey: date.UTC().Format(time.RFC3339Nano)}}
}

// ClearUpgradeDate returns the command that removes that record.
func ClearUpgradeDate() Command { return ConfigUnset{Names: []string{upgradeDateKey}} }
