// Counts the bytes that operator new hands out. Unlike time, they are the same in every run.
#pragma once

#include <cstdint>

namespace drover::growth {

// While it exists, an allocation that takes the sum above the limit throws std::bad_alloc, once.
class AllocationMeter {
public:
    explicit AllocationMeter(std::int64_t limit);
    AllocationMeter(const AllocationMeter&) = delete;
    AllocationMeter& operator=(const AllocationMeter&) = delete;
    ~AllocationMeter();

    [[nodiscard]] std::int64_t bytes() const;

private:
    std::int64_t start_;
};

}  // namespace drover::growth
