// Adapts a member function that belongs to a strand to a callback that any thread may call.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include "io/runtime/strand.hpp"

namespace drover::io {

// The callback does not keep `owner` alive. It does nothing once the owner or the strand is gone.
template <class Owner, class... Arguments>
[[nodiscard]] auto posted(const Strand& strand, const std::shared_ptr<Owner>& owner,
                          void (Owner::*method)(Arguments...)) {
    return [post = strand.poster(), weak = std::weak_ptr{owner},
            method](std::decay_t<Arguments>... given) {
        post([weak, method, ... arguments = std::move(given)]() mutable {
            if (const auto alive = weak.lock()) ((*alive).*method)(std::move(arguments)...);
        });
    };
}

}  // namespace drover::io
