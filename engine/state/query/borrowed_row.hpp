// Lets a response point to a row of the state instead of copying it.
#pragma once

#include <google/protobuf/arena.h>

#include <memory>

namespace drover::state {

// Keeps the row alive as long as the response's arena. Protobuf's `unsafe_arena` setters need a
// mutable pointer, but the row is shared with the state and must never be changed.
template <class Row>
[[nodiscard]] Row* borrowed(google::protobuf::Arena& arena, std::shared_ptr<const Row> row) {
    using Pointer = std::shared_ptr<const Row>;
    const Row* const kept = google::protobuf::Arena::Create<Pointer>(&arena, std::move(row))->get();
    return const_cast<Row*>(kept);
}

}  // namespace drover::state
