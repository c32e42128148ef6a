// Counts the instructions that a request takes. It uses Callgrind, whose count is the same under
// any load, because virtual machines often have no hardware counters.
#pragma once

#include "tests/engine/growth/cost.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::growth {

class InstructionCounter {
public:
    struct Count {
        double instructions{};
        Cost cost;
    };

    InstructionCounter();
    InstructionCounter(const InstructionCounter&) = delete;
    InstructionCounter& operator=(const InstructionCounter&) = delete;
    ~InstructionCounter();

    // It is false if Valgrind is not installed.
    [[nodiscard]] bool is_running() const { return probe_ != 0; }
    [[nodiscard]] Count count(const schema::Request& request);

private:
    io::TemporaryDirectory dumps_;
    int socket_{-1}, probe_{}, requests_{};
};

}  // namespace drover::growth
