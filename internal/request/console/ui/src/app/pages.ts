import {
  Cylinder,
  Database,
  FolderOpen,
  Gauge,
  KeyRound,
  ListChecks,
  ScrollText,
  Server,
  SlidersHorizontal,
  type LucideIcon,
} from "lucide-preact";
import type { ComponentType } from "preact";
import { Access } from "../pages/access/Access";
import { Buckets } from "../pages/buckets/Buckets";
import { Devices } from "../pages/devices/Devices";
import { Jobs } from "../pages/jobs/Jobs";
import { Logs } from "../pages/logs/Logs";
import { Nodes } from "../pages/nodes/Nodes";
import { Objects } from "../pages/objects/Objects";
import { Overview } from "../pages/overview/Overview";
import { Settings } from "../pages/settings/Settings";
import type { Route } from "./router";

export interface Page {
  /** The first segment of the route. */
  path: string;
  title: string;
  icon: LucideIcon;
  view: ComponentType<{ route: Route }>;
  /** Only root sees it in the menu. The cluster, not this flag, enforces permissions. */
  admin?: boolean;
}

/** The pages in menu order. To add a page, write its view under src/pages and add a row here. */
export const pages: Page[] = [
  { path: "overview", title: "Overview", icon: Gauge, view: Overview, admin: true },
  { path: "nodes", title: "Nodes and disks", icon: Server, view: Nodes, admin: true },
  { path: "buckets", title: "Buckets", icon: Database, view: Buckets },
  { path: "objects", title: "Objects", icon: FolderOpen, view: Objects },
  { path: "devices", title: "Block devices", icon: Cylinder, view: Devices, admin: true },
  { path: "jobs", title: "Jobs", icon: ListChecks, view: Jobs },
  { path: "logs", title: "Logs", icon: ScrollText, view: Logs, admin: true },
  { path: "access", title: "Access", icon: KeyRound, view: Access, admin: true },
  { path: "settings", title: "Settings", icon: SlidersHorizontal, view: Settings, admin: true },
];
