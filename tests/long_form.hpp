// `make test` runs every test in its quick form. `make test-long` runs the programs that
// tests/CMakeLists.txt lists as long again, with more seeds, inputs or time.
#pragma once

#include <cstdlib>

namespace drover {

[[nodiscard]] inline bool is_long_form() { return std::getenv("DROVER_LONG_TESTS") != nullptr; }

template <class Amount>
[[nodiscard]] Amount quick_or_long(Amount quick, Amount long_form) {
    return is_long_form() ? long_form : quick;
}

}  // namespace drover
