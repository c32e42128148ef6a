#include "tests/engine/growth/allocation_meter.hpp"

#include <atomic>
#include <cstdlib>
#include <new>

namespace {

std::atomic<std::int64_t> allocated_bytes = 0;
std::atomic<std::int64_t> allocated_bytes_max = INT64_MAX;

}  // namespace

[[gnu::noinline]] void* operator new(std::size_t size) {
    const std::int64_t sum = allocated_bytes += static_cast<std::int64_t>(size);
    void* const block = sum > allocated_bytes_max ? nullptr : std::malloc(size);
    if (block != nullptr) return block;
    allocated_bytes_max = INT64_MAX;
    throw std::bad_alloc{};
}

[[gnu::noinline]] void operator delete(void* block) noexcept { std::free(block); }
[[gnu::noinline]] void operator delete(void* block, std::size_t /*size*/) noexcept {
    std::free(block);
}

namespace drover::growth {

AllocationMeter::AllocationMeter(std::int64_t limit) : start_{allocated_bytes} {
    allocated_bytes_max = start_ + limit;
}

AllocationMeter::~AllocationMeter() { allocated_bytes_max = INT64_MAX; }

std::int64_t AllocationMeter::bytes() const { return allocated_bytes - start_; }

}  // namespace drover::growth
