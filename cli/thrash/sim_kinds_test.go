//go:build simulation

package thrash

// stepClass says how a kind of step is counted.
type stepClass int

const (
	classCheck stepClass = iota // requests and waits, which are no faults
	classNode                   // a fault of a node or the network, or a command
	classDisk                   // a fault of a disk
)

// stepKind is a kind of step. Those that ais thrash has too bear its names.
type stepKind struct {
	name   string
	class  stepClass
	weight int  // 0: a seed has it only by a rule of its own, such as that of a trial
	lasts  bool // until its "end"
	// begin reports false if the step does not apply now, and has changed nothing then.
	begin func(*fault) bool
}

const kindSplit = "split"

func stepKinds() []stepKind {
	return []stepKind{
		{"write", classCheck, 4, false, (*fault).write},
		{"read", classCheck, 2, false, (*fault).read},
		{"recover", classCheck, 1, false, (*fault).recover},
		{"add-cold", classCheck, 3, false, (*fault).addCold},
		{"delete-cold", classCheck, 3, false, (*fault).deleteCold},
		{"age", classCheck, 1, false, (*fault).age},
		{"encryption", classCheck, 1, false, (*fault).switchEncryption},
		{"snapshot", classCheck, 2, false, (*fault).snapshotBucket},
		{"ransack", classCheck, 1, false, (*fault).ransack},
		{"restore-snapshot", classCheck, 1, false, (*fault).restoreSnapshot},
		{"put-extents", classCheck, 5, false, (*fault).putExtents},
		{"put-medium", classCheck, 5, false, (*fault).putMedium},
		{"put-parts", classCheck, 5, false, (*fault).putParts},
		{"try-locks", classCheck, 4, false, (*fault).tryLocks},
		{"expire", classCheck, 4, false, (*fault).expire},
		{kindFinalize, classCheck, 0, false, (*fault).finalize},
		{"cross", classCheck, 0, false, (*fault).cross},
		{"uploads", classCheck, 0, true, (*fault).keepUploading},
		{"round-trips", classCheck, 0, false, (*fault).countRoundTrips},
		{"crowd", classCheck, 0, false, (*fault).crowd},
		{"crowd-stalled", classCheck, 0, false, (*fault).crowdWithoutResilver},
		{"crowd-no-room", classCheck, 0, false, (*fault).crowdWithoutRoom},
		{"crowd-tight", classCheck, 0, false, (*fault).crowdWithLittleRoom},
		{kindBrim, classCheck, 0, false, (*fault).brim},
		{"flood", classCheck, 0, false, (*fault).flood},
		{"overflow", classCheck, 0, false, (*fault).overflow},
		{"full-form", classCheck, 0, false, (*fault).awaitFullForm},
		{"lose-main", classCheck, 0, false, (*fault).loseMainDisk},
		{"few-capacity", classCheck, 0, false, (*fault).lackCapacityDisks},

		{nemesisKill, classNode, 3, true, (*fault).kill},
		{"power", classNode, 5, true, (*fault).cutPower},
		{"reboot", classNode, 4, false, (*fault).reboot},
		{kindCrashAtMark, classNode, 4, true, (*fault).crashAtMark},
		{"blackout", classNode, 2, false, (*fault).blackout},
		{"days", classNode, 1, false, (*fault).passDays},
		{"absence", classNode, 1, true, (*fault).stayAway},
		{nemesisStop, classNode, 2, true, (*fault).freeze},
		{nemesisPartition, classNode, 3, true, (*fault).partition},
		{"isolate", classNode, 2, true, (*fault).isolate},
		{kindSplit, classNode, 2, true, (*fault).split},
		{nemesisLossy, classNode, 2, true, (*fault).disturb},
		{"clock", classNode, 1, true, (*fault).misadjustClock},
		{"renew-node", classNode, 0, false, (*fault).renewNode},
		{"lasting", classNode, 1, false, (*fault).serveThrough},
		{"lose-zone", classNode, 0, false, (*fault).serveThroughZoneLoss},
		{"distance", classNode, 0, false, (*fault).separateZones},
		{"bad-link", classNode, 0, false, (*fault).serveThroughBadLink},
		{"weak-link", classNode, 0, false, (*fault).serveThroughWeakLink},
		{"needed-link", classNode, 0, false, (*fault).keepLastCopies},
		{"ask-after-isolation", classNode, 0, false, (*fault).askAfterIsolation},

		{nemesisUnplug, classDisk, 8, true, (*fault).unplug},
		{nemesisUnplugRot, classDisk, 3, true, (*fault).unplugAndRot},
		{"slow-disk", classDisk, 3, true, (*fault).slowDown},
		{"pause-disk", classDisk, 3, true, (*fault).pauseDisk},
		{nemesisFull, classDisk, 2, true, (*fault).fillUp},
		{"rot", classDisk, 5, true, (*fault).rot},
		{"rot-before-seal", classDisk, 0, false, (*fault).rotBeforeSeal},
		{"rot-replaced", classDisk, 0, false, (*fault).rotReplaced},
		{"rot-shards", classDisk, 3, true, (*fault).rotShards},
		{"bad-sectors", classDisk, 3, true, (*fault).spoilData},
		{"bad-index", classDisk, 1, true, (*fault).spoilIndex},
		{"wear-out", classDisk, 0, false, (*fault).wearOut},
		{"fail-write", classDisk, 3, true, (*fault).failWrite},
		{"fail-sync", classDisk, 3, true, (*fault).failSync},
		{kindFailAtMark, classDisk, 4, true, (*fault).failAtMark},
		{nemesisDamage, classDisk, 2, true, (*fault).damage},
		{nemesisTruncate, classDisk, 5, true, (*fault).truncate},
		{nemesisRevert, classDisk, 4, true, (*fault).revert},
		{"revert-and-crash", classDisk, 0, false, (*fault).revertAndCrash},
		{"revert-and-ask", classDisk, 0, false, (*fault).revertAndAsk},
		{nemesisRollback, classDisk, 3, true, (*fault).rollback},
		{nemesisReplace, classDisk, 5, true, (*fault).wipeDisk},
		{nemesisForget, classDisk, 3, false, (*fault).forgetDisk},
		{"renew-disk", classDisk, 0, false, (*fault).renewDisk},
		{"index", classDisk, 3, false, (*fault).loseIndex},
		{"slow-rebuild", classDisk, 0, false, (*fault).outlastRebuild},
		{nemesisLose, classDisk, 2, true, (*fault).wipeNode},
		{"lose-unasked", classDisk, 0, false, (*fault).loseUnasked},

		{"drain", classNode, 3, true, (*fault).drain},
		{"attach", classNode, 1, false, (*fault).attach},
		{"pool", classNode, 3, true, (*fault).changePool},
		{nemesisJoin, classNode, 2, true, (*fault).join},
		{"leave-with-remnant", classNode, 0, false, (*fault).leaveWithRemnant},
		{"outlive-peers", classNode, 0, false, (*fault).outlivePeers},
		{"restore-export", classNode, 0, false, (*fault).restoreExport},
		{"trial-restore", classNode, 0, false, (*fault).startTrial},
		{kindLiveCopy, classNode, 0, false, (*fault).copyLive},
		{nemesisMaintenance, classNode, 2, true, (*fault).maintain},
		{nemesisPrimary, classNode, 1, false, (*fault).movePrimary},
		{nemesisPolicy, classNode, 3, false, (*fault).changePolicy},
		{nemesisPack, classNode, 3, false, (*fault).startJob},
		{"throttle", classNode, 4, true, (*fault).throttle},
	}
}

func kindNamed(name string) *stepKind {
	for _, k := range stepKinds() {
		if k.name == name {
			return &k
		}
	}
	return nil
}
