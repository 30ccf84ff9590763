// SendRing on io_uring. It needs one operation and no waiting, so it uses the kernel's interface
// directly, and programs that link the library need no liburing.
#include <linux/io_uring.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <limits>

#include "adapters/asio/send_ring.hpp"
#include "adapters/asio/tuning.hpp"
#include "adapters/os/system.hpp"
#include "base/check.hpp"

namespace syncline::adapters {
namespace {

/// Memory that is shared with the kernel.
class RingMemory {
 public:
  RingMemory(int ring, std::size_t bytes, off_t offset)
      : bytes_(bytes),
        start_(::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, ring, offset)) {}
  ~RingMemory() {
    if (mapped()) ::munmap(start_, bytes_);
  }
  RingMemory(const RingMemory&) = delete;
  RingMemory& operator=(const RingMemory&) = delete;

  bool mapped() const { return start_ != MAP_FAILED; }
  template <typename T>
  T* at(std::size_t offset) const {
    return static_cast<T*>(static_cast<void*>(static_cast<char*>(start_) + offset));
  }

 private:
  const std::size_t bytes_;
  void* const start_;
};

class IoUring final : public SendRing {
 public:
  IoUring(int descriptor, const io_uring_params& layout)
      : descriptor_(descriptor),
        layout_(layout),
        queues_(descriptor,
                std::max(layout.sq_off.array + layout.sq_entries * sizeof(unsigned),
                         layout.cq_off.cqes + layout.cq_entries * sizeof(io_uring_cqe)),
                IORING_OFF_SQ_RING),
        requests_(descriptor, layout.sq_entries * sizeof(io_uring_sqe), IORING_OFF_SQES) {}
  ~IoUring() override { ::close(descriptor_); }
  IoUring(const IoUring&) = delete;
  IoUring& operator=(const IoUring&) = delete;

  /// Fast poll came with Linux 5.7, which also has IORING_OP_SEND and one mapping for both queues.
  bool usable() const {
    return (layout_.features & IORING_FEAT_FAST_POLL) != 0 && queues_.mapped() &&
           requests_.mapped();
  }

  void send(std::span<Send> sends) override {
    while (!sends.empty()) {
      const auto batch = sends.first(std::min<std::size_t>(sends.size(), layout_.sq_entries));
      collect(batch, submit(batch));
      sends = sends.subspan(batch.size());
    }
  }

 private:
  /// Returns how many of `sends` the kernel accepted.
  unsigned submit(std::span<const Send> sends) {
    const unsigned first = counter(layout_.sq_off.head).load();
    const auto count = static_cast<unsigned>(sends.size());
    for (unsigned i = 0; i < count; ++i) {
      io_uring_sqe& request = requests_.at<io_uring_sqe>(0)[i] = {};
      request.opcode = IORING_OP_SEND;
      request.fd = static_cast<int>(sends[i].socket);
      request.addr = reinterpret_cast<std::uintptr_t>(sends[i].bytes.data());
      request.len = static_cast<unsigned>(
          std::min<std::size_t>(sends[i].bytes.size(), std::numeric_limits<int>::max()));
      request.msg_flags = MSG_DONTWAIT | MSG_NOSIGNAL;
      request.user_data = i;
      queues_.at<unsigned>(layout_.sq_off.array)[(first + i) % layout_.sq_entries] = i;
    }
    counter(layout_.sq_off.tail).store(first + count);
    enter(count, 0);
    // What the kernel left in the queue is withdrawn, since its bytes will be sent otherwise.
    const unsigned end = counter(layout_.sq_off.head).load();
    counter(layout_.sq_off.tail).store(end);
    return end - first;
  }

  /// The results are usually there already, because no request waits for its socket.
  void collect(std::span<Send> sends, unsigned count) {
    const unsigned first = counter(layout_.cq_off.head).load();
    while (counter(layout_.cq_off.tail).load() - first < count)
      SYNCLINE_CHECK(enter(0, count) || errno == EINTR, "cannot wait for io_uring");
    for (unsigned i = 0; i < count; ++i) {
      const io_uring_cqe& result =
          queues_.at<io_uring_cqe>(layout_.cq_off.cqes)[(first + i) % layout_.cq_entries];
      sends[static_cast<std::size_t>(result.user_data)].sent =
          static_cast<std::size_t>(std::max(result.res, 0));
    }
    counter(layout_.cq_off.head).store(first + count);
  }

  bool enter(unsigned to_submit, unsigned to_await) const {
    return ::syscall(SYS_io_uring_enter, descriptor_, to_submit, to_await,
                     to_await > 0 ? IORING_ENTER_GETEVENTS : 0U, nullptr, std::size_t{0}) >= 0;
  }

  std::atomic<unsigned>& counter(unsigned offset) const {
    return *queues_.at<std::atomic<unsigned>>(offset);
  }

  const int descriptor_;
  const io_uring_params layout_;
  const RingMemory queues_;
  const RingMemory requests_;
};

}  // namespace

std::unique_ptr<SendRing> SendRing::open() {
  // Some sandboxes end a process that asks, so the system cannot be probed.
  if (!os::trusted_environment("SYNCLINE_NO_IO_URING").value_or("").empty()) return nullptr;
  io_uring_params layout{};
  const auto descriptor =
      static_cast<int>(::syscall(SYS_io_uring_setup, tuning::kRingSendsMax, &layout));
  if (descriptor < 0) return nullptr;
  auto ring = std::make_unique<IoUring>(descriptor, layout);
  return ring->usable() ? std::move(ring) : nullptr;
}

}  // namespace syncline::adapters
