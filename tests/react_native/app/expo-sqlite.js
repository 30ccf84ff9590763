// Stands for expo-sqlite. The test's process runs the statements.
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
const encode = (value) => (value instanceof Uint8Array ? { hex: Array.from(value, (byte) => HEX[byte]).join("") } : value);
const decode = ({ hex }) => new Uint8Array(hex.length / 2).map((_, at) => Number.parseInt(hex.substr(2 * at, 2), 16));

const database = {
  async getAllAsync(sql, parameters) {
    const rows = await globalThis.askHost("sql", { sql, parameters: parameters.map(encode) });
    return rows.map((row) => (row.value ? { ...row, value: decode(row.value) } : row));
  },
};

export const openDatabaseSync = () => database;
