// Encodes the resources of a batch's placements. Their ports are spliced into the bytes of the
// common resources, so no message is built for them.
#pragma once

#include <string>
#include <vector>

#include "engine/schema/objects/placement_batch.hpp"

namespace drover::schema {

class BatchResources {
public:
    // The batch must have passed check_batch().
    explicit BatchResources(const PlacementBatch& batch);

    // Returns a canonical AllocatedResources that is valid until the next call. It is empty if the
    // placement has the common resources.
    [[nodiscard]] const std::string& of(const BatchedPlacement& placement);

private:
    // The encoded fields of a message before and after those that a placement sets.
    struct Frame {
        std::string head, tail;
    };
    struct RequestedPort {
        int field;  // in NetworkResource
        std::int32_t to;
        bool is_shared;
        Frame frame;
    };

    void add_port(const RequestedPort& port, std::int32_t value, std::string_view address);

    Frame resources_, shared_, network_;
    std::string after_address_, after_network_;
    std::vector<RequestedPort> ports_;
    std::string result_, network_bytes_, mappings_, port_bytes_;  // reused, to save allocations
};

}  // namespace drover::schema
