// Calls functions again and again, for things that cannot announce a change, such as a file that
// grows. A few threads serve all of them, however many there are. It never blocks on one for long:
// the functions must return at once.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent {

class Rounds {
public:
    // Must not block. Returns the time until its next call, or nothing when it is done.
    using Look = std::function<std::optional<Duration>()>;

    // Its destructor ends the calls and waits for one that is running, unless that very call
    // destroys it. It may outlive the Rounds.
    class Turn {
    public:
        ~Turn();
        Turn(const Turn&) = delete;
        Turn& operator=(const Turn&) = delete;
        // Has the function called now, and once more if it is running.
        void soon() const;

    private:
        friend class Rounds;
        struct Item;
        struct Queue;
        Turn(std::shared_ptr<Queue> queue, std::shared_ptr<Item> item);
        std::shared_ptr<Queue> queue_;
        std::shared_ptr<Item> item_;
    };

    explicit Rounds(unsigned threads = 2);
    ~Rounds();
    Rounds(const Rounds&) = delete;
    Rounds& operator=(const Rounds&) = delete;

    // The first call comes at once.
    [[nodiscard]] std::unique_ptr<Turn> begin(Look look);

private:
    std::shared_ptr<Turn::Queue> queue_;
    std::vector<std::thread> threads_;
};

}  // namespace drover::agent
