// The tests share one browser and one cluster, so they run in this order. The last ones kill nodes.
import "./session.js";
import "./isolation.js";
import "./identity.js";
import "./buckets.js";
import "./edits.js";
import "./access.js";
import "./objects.js";
import "./folders.js";
import "./archive.js";
import "./undo.js";
import "./devices.js";
import "./admin.js";
import "./roles.js";
import "./top.js";
import "./overview.js";
import "./nodes.js";
