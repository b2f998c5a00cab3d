export const Brand = () => (
  <span class="brand">
    <img src="/_console/icon.svg" alt="" width="28" height="28" />
    ais
  </span>
);
