/* cmocka 2 deprecates assert_in_range(), and cmocka 1 lacks its successor. Include this after cmocka.h. */
#ifndef TESTS_UNIT_IN_RANGE_H
#define TESTS_UNIT_IN_RANGE_H

#ifndef assert_uint_in_range
#define assert_uint_in_range assert_in_range
#endif

#endif
