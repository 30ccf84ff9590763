import "react-native/Libraries/Core/setUpGlobals";
import "react-native/Libraries/Core/setUpXHR";
import "react-native/Libraries/EventEmitter/RCTDeviceEventEmitter";
import { fromByteArray, toByteArray } from "base64-js";
import * as steps from "./steps";

// Hermes has these since React Native 0.74.
globalThis.btoa = (text) => fromByteArray(Uint8Array.from(text, (byte) => byte.charCodeAt(0)));
globalThis.atob = (text) => String.fromCharCode(...toByteArray(text.padEnd(Math.ceil(text.length / 4) * 4, "=")));
globalThis.steps = steps;
