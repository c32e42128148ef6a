// Counts the bytes in the process's buffers and caches, for the metric runtime.buffer_bytes. Each
// buffer enforces its own limit.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace drover::io {

enum class Buffer : std::uint8_t {
    audit_log,
    dns_cache,
    engine_inputs,
    http_bodies,
    list_cache,
    memtables,
    provider_cache,
    rpc_outboxes,
    store_writes,
    template_data,
    worker_queues
};
inline constexpr std::array<std::string_view, 11> buffer_names{
    "audit_log",      "dns_cache",    "engine_inputs", "http_bodies",   "list_cache",   "memtables",
    "provider_cache", "rpc_outboxes", "store_writes",  "template_data", "worker_queues"};

// The sums of all buffers of each kind, in the order of their names.
inline std::array<std::atomic<std::size_t>, buffer_names.size()> buffer_totals{};

// The size of one buffer. Its owner protects it like any other member.
template <Buffer kind>
class BufferBytes {
public:
    BufferBytes() = default;
    BufferBytes(BufferBytes&& other) noexcept : bytes_{std::exchange(other.bytes_, 0)} {}
    BufferBytes& operator=(BufferBytes&& other) noexcept {
        *this = 0;
        bytes_ = std::exchange(other.bytes_, 0);
        return *this;
    }
    ~BufferBytes() { *this = 0; }

    BufferBytes& operator=(std::size_t bytes) {
        const std::size_t change = bytes - std::exchange(bytes_, bytes);  // it wraps for a decrease
        if (change != 0)
            buffer_totals[static_cast<std::size_t>(kind)].fetch_add(change,
                                                                    std::memory_order_relaxed);
        return *this;
    }
    void operator+=(std::size_t bytes) { *this = bytes_ + bytes; }
    void operator-=(std::size_t bytes) { *this = bytes_ - bytes; }
    operator std::size_t() const { return bytes_; }

private:
    std::size_t bytes_{};
};

}  // namespace drover::io
