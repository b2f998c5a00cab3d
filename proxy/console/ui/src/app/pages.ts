import {
  Activity,
  Cylinder,
  Database,
  FolderOpen,
  Gauge,
  KeyRound,
  ListChecks,
  ScrollText,
  Server,
  SlidersHorizontal,
  Users,
  type LucideIcon,
} from "lucide-preact";
import type { ComponentType } from "preact";
import { hasOwnKeys, may } from "../api/caller";
import { Access } from "../pages/access/Access";
import { OwnKeys } from "../pages/access/OwnKeys";
import { Buckets } from "../pages/buckets/Buckets";
import { Devices } from "../pages/devices/Devices";
import { Jobs } from "../pages/jobs/Jobs";
import { Logs } from "../pages/logs/Logs";
import { Nodes } from "../pages/nodes/Nodes";
import { Objects } from "../pages/objects/Objects";
import { Overview } from "../pages/overview/Overview";
import { Settings } from "../pages/settings/Settings";
import { Top } from "../pages/top/Top";
import type { Route } from "./router";

export interface Page {
  /** The first segment of the route. */
  path: string;
  title: string;
  icon: LucideIcon;
  view: ComponentType<{ route: Route }>;
  /** Whether the user has it in the menu. The cluster, not this, enforces permissions. */
  shown?: () => boolean;
}

/** The pages in menu order. To add a page, write its view under src/pages and add a row here. */
export const pages: Page[] = [
  { path: "overview", title: "Overview", icon: Gauge, view: Overview, shown: () => may("ViewCluster") },
  { path: "nodes", title: "Nodes and disks", icon: Server, view: Nodes, shown: () => may("ViewCluster") },
  { path: "buckets", title: "Buckets", icon: Database, view: Buckets },
  { path: "objects", title: "Objects", icon: FolderOpen, view: Objects },
  { path: "devices", title: "Block devices", icon: Cylinder, view: Devices, shown: () => may("ViewCluster") },
  { path: "jobs", title: "Jobs", icon: ListChecks, view: Jobs },
  { path: "top", title: "Top", icon: Activity, view: Top, shown: () => may("ViewLogs") },
  { path: "logs", title: "Logs", icon: ScrollText, view: Logs, shown: () => may("ViewLogs") },
  { path: "access", title: "Access", icon: Users, view: Access, shown: () => may("ViewUsers") },
  { path: "keys", title: "My keys", icon: KeyRound, view: OwnKeys, shown: hasOwnKeys },
  { path: "settings", title: "Settings", icon: SlidersHorizontal, view: Settings, shown: () => may("ViewCluster") },
];
