// The input is the state.db of a Nomad client. What is read can be adopted.
#include <cstddef>
#include <cstdint>

#include "engine/base/ensure.hpp"
#include "engine/migration/adoption.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using drover::migration::Adoption;
    const auto node =
        drover::migration::read_nomad_node({reinterpret_cast<const char*>(data), size});
    if (!node) return 0;
    Adoption::Jobs jobs;
    Adoption adoption{{}, {}, jobs};
    for (const auto& one : node->allocations) {
        ENSURE(!one.tasks.empty());
        adoption.add(one.row, one.job, [](const auto&) { return Adoption::Process{}; });
    }
    return 0;
}
