declare module "react-dom" {
  export function flushSync(body: () => void): void;
}
declare module "react-dom/client" {
  export function createRoot(container: Element): { render(element: unknown): void; unmount(): void };
}
interface ImportMeta {
  env: { VITE_HUB: string };
}
