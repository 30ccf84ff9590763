//! Safe wrappers around a part of syncline.h. Values, options and errors are JSON.
use std::ffi::{CStr, CString};
use std::os::raw::{c_char, c_int, c_void};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::ptr::{null, null_mut};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

type Raw = *mut c_void;
type Text = *const c_char;
type Out = *mut *mut c_char;

#[repr(C)]
struct Callback {
    call: unsafe extern "C" fn(Raw, c_int, Text, Raw),
    drop: unsafe extern "C" fn(Raw),
    context: Raw,
}

#[link(name = "syncline-c")]
extern "C" {
    fn syncline_release(handle: Raw);
    fn syncline_free(json: *mut c_char);
    fn syncline_new(options: Text, token: *const Callback, syncer: *mut Raw, out: Out) -> c_int;
    fn syncline_open(
        syncer: Raw,
        url: Text,
        initial: Text,
        options: Text,
        done: *const Callback,
        object: *mut Raw,
        out: Out,
    ) -> c_int;
    fn syncline_request(
        syncer: Raw,
        object: Raw,
        name: Text,
        arguments: Text,
        done: *const Callback,
        pending: *mut Raw,
        out: Out,
    ) -> c_int;
    fn syncline_flush(syncer: Raw, done: *const Callback, out: Out) -> c_int;
    fn syncline_get(object: Raw, pointer: Text, out: Out) -> c_int;
    fn syncline_size(object: Raw, pointer: Text, out: Out) -> c_int;
    fn syncline_text_splice(
        object: Raw,
        pointer: Text,
        index: usize,
        length: usize,
        text: Text,
        out: Out,
    ) -> c_int;
    fn syncline_observe(
        object: Raw,
        pointer: Text,
        callback: *const Callback,
        listener: *mut Raw,
        out: Out,
    ) -> c_int;
}

/// Runs a function of the library, and returns its result or its error.
unsafe fn checked(function: impl FnOnce(Out) -> c_int) -> Result<String> {
    let mut out = null_mut();
    let code = function(&mut out);
    let mut json = String::new();
    if !out.is_null() {
        json = CStr::from_ptr(out).to_string_lossy().into_owned();
        syncline_free(out);
    }
    match code {
        0 => Ok(json),
        _ => Err(json.into()),
    }
}

/// Owns a handle of the library.
pub struct Handle(Raw);

// SAFETY: any thread may use a handle, and handles may be released in any order.
unsafe impl Send for Handle {}
unsafe impl Sync for Handle {}

impl Drop for Handle {
    fn drop(&mut self) {
        unsafe { syncline_release(self.0) }
    }
}

pub struct Syncer {
    handle: Handle,
}

impl Syncer {
    pub fn new(options: &str) -> Result<Self> {
        let options = CString::new(options)?;
        let mut handle = Handle(null_mut());
        unsafe { checked(|out| syncline_new(options.as_ptr(), null(), &mut handle.0, out)) }?;
        Ok(Self { handle })
    }

    pub fn open(&self, url: &str, initial: &str, options: &str) -> Result<Object> {
        let url = CString::new(url)?;
        let initial = CString::new(initial)?;
        let options = CString::new(options)?;
        let mut handle = Handle(null_mut());
        unsafe {
            checked(|out| {
                syncline_open(
                    self.handle.0,
                    url.as_ptr(),
                    initial.as_ptr(),
                    options.as_ptr(),
                    null(),
                    &mut handle.0,
                    out,
                )
            })
        }?;
        Ok(Object { handle })
    }

    /// Makes the request `name` about `object`, and waits for its result.
    pub fn request(&self, object: &Object, name: &str, arguments: &str) -> Result<String> {
        let name = CString::new(name)?;
        let arguments = CString::new(arguments)?;
        unsafe {
            checked(|out| {
                syncline_request(
                    self.handle.0,
                    object.handle.0,
                    name.as_ptr(),
                    arguments.as_ptr(),
                    null(),
                    null_mut(),
                    out,
                )
            })
        }
    }

    pub fn flush(&self) -> Result<()> {
        unsafe { checked(|out| syncline_flush(self.handle.0, null(), out)) }?;
        Ok(())
    }
}

pub struct Object {
    handle: Handle,
}

impl Object {
    pub fn get(&self, pointer: &str) -> Result<String> {
        let pointer = CString::new(pointer)?;
        unsafe { checked(|out| syncline_get(self.handle.0, pointer.as_ptr(), out)) }
    }

    /// Returns the length of a list, or that of a text in UTF-16 code units.
    pub fn size(&self, pointer: &str) -> Result<usize> {
        let pointer = CString::new(pointer)?;
        let size = unsafe { checked(|out| syncline_size(self.handle.0, pointer.as_ptr(), out)) }?;
        Ok(size.parse()?)
    }

    pub fn append_text(&self, pointer: &str, text: &str) -> Result<()> {
        let pointer = CString::new(pointer)?;
        let text = CString::new(text)?;
        unsafe {
            checked(|out| {
                syncline_text_splice(
                    self.handle.0,
                    pointer.as_ptr(),
                    usize::MAX,
                    0,
                    text.as_ptr(),
                    out,
                )
            })
        }?;
        Ok(())
    }

    /// Calls `observer` with each batch of changes, until the handle is dropped.
    pub fn observe<F>(&self, pointer: &str, observer: F) -> Result<Handle>
    where
        F: Fn(&str) + Send + Sync + 'static,
    {
        // A panic must not unwind into the library. The panic hook still prints it.
        unsafe extern "C" fn call<F: Fn(&str)>(context: Raw, _code: c_int, json: Text, _: Raw) {
            let json = CStr::from_ptr(json).to_string_lossy();
            let _ = catch_unwind(AssertUnwindSafe(|| (*context.cast::<F>())(&json)));
        }
        unsafe extern "C" fn free<F>(context: Raw) {
            let _ = catch_unwind(|| drop(Box::from_raw(context.cast::<F>())));
        }
        let pointer = CString::new(pointer)?;
        let callback = Callback {
            call: call::<F>,
            drop: free::<F>,
            context: Box::into_raw(Box::new(observer)).cast(),
        };
        let mut handle = Handle(null_mut());
        unsafe {
            checked(|out| {
                syncline_observe(
                    self.handle.0,
                    pointer.as_ptr(),
                    &callback,
                    &mut handle.0,
                    out,
                )
            })
        }?;
        Ok(handle)
    }
}
