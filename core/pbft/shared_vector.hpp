// A vector whose copies share their elements until one of them is changed (copy on write).
//
// Every non-const member function counts as a change. Copying a vector invalidates its non-const
// references and iterators.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <memory>
#include <utility>
#include <vector>

namespace lockstep::pbft {
inline namespace built_in {

template <class T>
class SharedVector {
 public:
  using Vector = std::vector<T>;
  using value_type = T;
  using iterator = typename Vector::iterator;
  using const_iterator = typename Vector::const_iterator;

  SharedVector() = default;
  SharedVector(Vector values) : items_(std::make_shared<Vector>(std::move(values))) {}
  SharedVector(std::initializer_list<T> values) : SharedVector(Vector(values)) {}

  [[nodiscard]] const Vector& items() const { return items_ ? *items_ : no_items; }
  [[nodiscard]] Vector& items() {
    if (items_.use_count() != 1) items_ = std::make_shared<Vector>(std::as_const(*this).items());
    return *items_;
  }
  operator const Vector&() const { return items(); }
  operator Vector&() { return items(); }

  [[nodiscard]] bool empty() const { return items().empty(); }
  [[nodiscard]] std::size_t size() const { return items().size(); }
  [[nodiscard]] const_iterator begin() const { return items().begin(); }
  [[nodiscard]] const_iterator end() const { return items().end(); }
  [[nodiscard]] const T& front() const { return items().front(); }
  [[nodiscard]] const T& back() const { return items().back(); }
  [[nodiscard]] const T& at(std::size_t index) const { return items().at(index); }
  [[nodiscard]] const T& operator[](std::size_t index) const { return items()[index]; }

  [[nodiscard]] iterator begin() { return items().begin(); }
  [[nodiscard]] iterator end() { return items().end(); }
  [[nodiscard]] T& front() { return items().front(); }
  [[nodiscard]] T& back() { return items().back(); }
  [[nodiscard]] T& at(std::size_t index) { return items().at(index); }
  [[nodiscard]] T& operator[](std::size_t index) { return items()[index]; }

  void clear() { items_.reset(); }
  void reserve(std::size_t count) { items().reserve(count); }
  void resize(std::size_t count) { items().resize(count); }
  void push_back(T value) { items().push_back(std::move(value)); }
  void pop_back() { items().pop_back(); }
  template <class... Arguments>
  T& emplace_back(Arguments&&... arguments) {
    return items().emplace_back(std::forward<Arguments>(arguments)...);
  }
  iterator insert(iterator at, T value) { return items().insert(at, std::move(value)); }
  iterator erase(iterator at) { return items().erase(at); }
  iterator erase(iterator first, iterator last) { return items().erase(first, last); }

  friend bool operator==(const SharedVector& a, const SharedVector& b) {
    return a.items_ == b.items_ || a.items() == b.items();
  }

 private:
  inline static const Vector no_items{};

  std::shared_ptr<Vector> items_;  // may be null if there are no elements
};

}  // namespace built_in
}  // namespace lockstep::pbft
