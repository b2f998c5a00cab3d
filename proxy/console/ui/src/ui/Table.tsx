import type { ComponentChildren } from "preact";

export interface Column<T> {
  title: string;
  /** Replaces the title, which then only names the column. */
  header?: ComponentChildren;
  cell: (row: T) => ComponentChildren;
  /** main takes the remaining width, number is aligned right, and narrow has no visible title. */
  kind?: "main" | "number" | "narrow";
  /** Hidden at phone width. */
  optional?: boolean;
}

export function Table<T>({
  label,
  rows,
  id,
  columns,
}: {
  label: string;
  rows: T[];
  id: (row: T) => string;
  columns: Column<T>[];
}) {
  const classOf = (column: Column<T>) => `${column.kind ?? ""} ${column.optional ? "optional" : ""}`;
  return (
    <div class="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.title} scope="col" class={classOf(column)}>
                {column.header ?? <span class={column.kind === "narrow" ? "unseen" : ""}>{column.title}</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={id(row)}>
              {columns.map((column) => (
                <td key={column.title} class={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
