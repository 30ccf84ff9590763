declare module "react-test-renderer" {
  export function create(element: unknown, options: { unstable_isConcurrent: boolean }): { toJSON(): unknown; unmount(): void };
}
